package io.distfs.server;

import io.distfs.server.block.BlockStoreSettings;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * How much of a filesystem the block store may take. Stateless.
 *
 * <p>Blocks and metadata share the data folder, and a full disk must not keep metadata from
 * changing: deleting is a change too. So block files leave a reserve free: a quarter of a small
 * filesystem, a gibibyte of a usual one.
 */
final class BlockSpace {
  private static final long RESERVE_BYTES_MAX = 1L << 30;
  private static final int RESERVE_SHARE = 4;

  /** A disk without metadata keeps this fraction of the reserve, for the filesystem's own needs. */
  private static final int DEDICATED_RESERVE_SHARE = 16;

  /** So many block files at least, so that the last one that fits leaves little unused. */
  private static final int FILES_MIN = 16;

  private static final long FILE_BYTES_MIN = 16L << 20;

  /** Each open file takes two descriptors and a mapping, and a process has so many of them. */
  private static final int FILES_WANTED_MAX = 8192;

  /** Making a file writes its tables, 1.7 % of it, while writers wait: 280 MB. */
  private static final long FILE_BYTES_AUTO_MAX = 16L << 30;

  private static final long ALIGNMENT = 1L << 20;

  private BlockSpace() {}

  /** The block store's sizes on the filesystem that holds the folder, which must exist. */
  static BlockStoreSettings of(Path folder, boolean holdsMetadata, ServerSettings settings) {
    long device = deviceBytes(folder);
    return holdsMetadata
        ? of(device, settings)
        : of(device, reserveBytes(device) / DEDICATED_RESERVE_SHARE, settings);
  }

  /** The block store's sizes on a filesystem of a size. */
  static BlockStoreSettings of(long device, ServerSettings settings) {
    return of(device, reserveBytes(device), settings);
  }

  private static BlockStoreSettings of(long device, long reserve, ServerSettings settings) {
    long capacity = settings.capacityBytes() > 0 ? settings.capacityBytes() : device - reserve;
    long room = Math.min(capacity, device - reserve);
    long wanted = settings.blockFileBytes() > 0 ? settings.blockFileBytes() : fileBytesFor(room);
    long file = Math.min(wanted, Math.max(FILE_BYTES_MIN, room / FILES_MIN));
    file = Math.max(ALIGNMENT, file / ALIGNMENT * ALIGNMENT);
    return new BlockStoreSettings(
        Math.max(capacity, file), file, BlockStoreSettings.UNIT_BYTES_DEFAULT, reserve);
  }

  /** What is to stay free on the filesystem that holds the folder. */
  static long reserveBytes(Path folder) {
    return reserveBytes(deviceBytes(folder));
  }

  private static long reserveBytes(long device) {
    return Math.min(RESERVE_BYTES_MAX, device / RESERVE_SHARE);
  }

  private static long fileBytesFor(long room) {
    return Math.clamp(
        room / FILES_WANTED_MAX, BlockStoreSettings.BLOCK_FILE_BYTES_DEFAULT, FILE_BYTES_AUTO_MAX);
  }

  private static long deviceBytes(Path folder) {
    try {
      FileStore device = Files.getFileStore(folder);
      return device.getTotalSpace();
    } catch (IOException e) {
      throw new FsException(
          Errno.EIO, "reading the size of the disk under " + folder + ": " + Reasons.of(e), e);
    }
  }
}
