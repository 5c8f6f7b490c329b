package io.distfs.server.disk;

import io.distfs.server.block.BlockStoreSettings;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import java.io.IOException;
import java.nio.file.FileStore;

/**
 * How much of a filesystem the block store may take. Immutable.
 *
 * <p>Blocks and metadata share the data folder, and a full disk must not keep metadata from
 * changing: deleting is a change too. So block files leave a reserve free: a quarter of a small
 * filesystem, a gibibyte of a usual one.
 */
public final class BlockSpace {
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

  private final long capacityBytes;
  private final long blockFileBytes;

  /** By the settings {@code capacity} and {@code block-file-size}; 0 chooses by the filesystem. */
  public BlockSpace(long capacityBytes, long blockFileBytes) {
    this.capacityBytes = capacityBytes;
    this.blockFileBytes = blockFileBytes;
  }

  /** The block store's sizes on a filesystem. */
  public BlockStoreSettings of(FileStore filesystem, boolean holdsMetadata) {
    long device = deviceBytes(filesystem);
    return holdsMetadata ? of(device) : of(device, reserveBytes(device) / DEDICATED_RESERVE_SHARE);
  }

  /** The block store's sizes on a filesystem of a size. */
  BlockStoreSettings of(long device) {
    return of(device, reserveBytes(device));
  }

  private BlockStoreSettings of(long device, long reserve) {
    long capacity = capacityBytes > 0 ? capacityBytes : device - reserve;
    long room = Math.min(capacity, device - reserve);
    long wanted = blockFileBytes > 0 ? blockFileBytes : fileBytesFor(room);
    long file = Math.min(wanted, Math.max(FILE_BYTES_MIN, room / FILES_MIN));
    file = Math.max(ALIGNMENT, file / ALIGNMENT * ALIGNMENT);
    return new BlockStoreSettings(
        Math.max(capacity, file), file, BlockStoreSettings.UNIT_BYTES_DEFAULT, reserve);
  }

  /** What is to stay free on a filesystem. */
  public static long reserveBytes(FileStore filesystem) {
    return reserveBytes(deviceBytes(filesystem));
  }

  /** The same for a filesystem of that size. */
  public static long reserveBytes(long device) {
    return Math.min(RESERVE_BYTES_MAX, device / RESERVE_SHARE);
  }

  private static long fileBytesFor(long room) {
    return Math.clamp(
        room / FILES_WANTED_MAX, BlockStoreSettings.BLOCK_FILE_BYTES_DEFAULT, FILE_BYTES_AUTO_MAX);
  }

  private static long deviceBytes(FileStore filesystem) {
    try {
      return filesystem.getTotalSpace();
    } catch (IOException e) {
      throw new FsException(
          Errno.EIO, "reading the size of " + filesystem + ": " + Reasons.of(e), e);
    }
  }
}
