package io.distfs.server.cluster;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.health.MetadataDisk;
import java.io.IOException;
import java.nio.file.FileStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the space that block files leave to metadata on the disk they share. Small files live in
 * the metadata, and its log takes room too: were it all used up, servers would stop, and there
 * would be no way left to remove anything. {@link #look} and {@link #makeRoom} are confined to one
 * thread each, all else thread-safe.
 *
 * <pre>
 *  free   reserve ────────── half ─────────────────── quarter ──────────────── 0
 *                             what was removed is       full: metadata grows only as
 *                             dropped, the log cut      long as most servers have room
 * </pre>
 */
public final class DiskWatch {
  private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);
  private static final int SNAPSHOT_SHARE = 2;
  private static final int FULL_SHARE = 4;

  /** A disk without blocks is low with this share left, but not with more than the maximum. */
  private static final int LOW_SHARE = 5;

  private static final long LOW_BYTES_MAX = 10L << 30;

  /** Making room is work for the disk: not too often. */
  private static final int CALLS_PER_ROUND = 10;

  private final FileStore disk;
  private final long reserveBytes;
  private final Room room;
  private int calls;
  private long doneAtEntry = -1;
  private volatile boolean full;
  private volatile long lastFreeBytes;
  private volatile long lastTotalBytes;

  /** The metadata's ways to take less room. */
  public interface Room {
    /** The last log entry applied: without a newer one there is nothing more to be had. */
    long appliedIndex();

    /** What is in memory only, and will take as much of the disk as soon as it is written. */
    long unwrittenBytes();

    /**
     * Has the metadata never take more than a part of what is free for tidying up, now and by
     * itself.
     */
    void tidyWithin(long freeBytes);

    /** Gives back the room of what was removed. May take minutes. */
    void dropRemovedData(long freeBytes);

    /** Has a snapshot taken, so that the log before the last one can go. Does not wait for it. */
    void snapshot();
  }

  /**
   * Watches the filesystem of the data directory.
   *
   * @param reserveBytes what block files leave free
   */
  public DiskWatch(FileStore disk, long reserveBytes, Room room) {
    this.disk = disk;
    this.reserveBytes = reserveBytes;
    this.room = room;
  }

  /** Whether there is too little left for metadata to grow. */
  public boolean isFull() {
    return full;
  }

  /**
   * As of the last look.
   *
   * @param holdsBlocks whether block files share the disk. They may take all but the reserve, and
   *     the filesystem's own warning covers that
   */
  public MetadataDisk status(boolean holdsBlocks) {
    long total = lastTotalBytes;
    long free = lastFreeBytes;
    return new MetadataDisk(
        free, total, total > 0 && free < lowBytes(total, reserveBytes, holdsBlocks));
  }

  /**
   * Whether what is free has to be kept for clients. A disk without blocks is {@linkplain #status
   * low} much earlier, and may stay so for months.
   */
  public static boolean isShort(long freeBytes, long reserveBytes) {
    return freeBytes < reserveBytes / SNAPSHOT_SHARE;
  }

  static long lowBytes(long totalBytes, long reserveBytes, boolean holdsBlocks) {
    return holdsBlocks
        ? reserveBytes / SNAPSHOT_SHARE
        : Math.min(totalBytes / LOW_SHARE, LOW_BYTES_MAX);
  }

  /**
   * Looks at the space left; several times a second, because small files may take hundreds of
   * megabytes in one.
   *
   * @return whether {@link #isFull} tells something else now
   */
  public boolean look() {
    long free = freeBytes();
    boolean now = free < reserveBytes / FULL_SHARE;
    boolean changed = now != full;
    if (changed) {
      LOG.warn(
          "{} bytes are left on {}: {}",
          free,
          disk,
          now ? "too little for metadata to grow" : "enough again");
    }
    full = now;
    return changed;
  }

  /**
   * Makes room if little is left; about once a second, and not by the thread that looks: the disk
   * may fill up while this takes its time.
   */
  public void makeRoom() {
    long free = freeBytes();
    room.tidyWithin(free);
    if (!isShort(free, reserveBytes)) {
      calls = 0;
      return;
    }
    // The log is cut up to the snapshot before the last: one round alone frees little.
    boolean due = calls < 2 || calls % CALLS_PER_ROUND == 0;
    calls++;
    if (due && room.appliedIndex() != doneAtEntry) {
      doneAtEntry = room.appliedIndex();
      try {
        room.dropRemovedData(free);
      } finally {
        room.snapshot(); // after it, or the snapshot would keep the files with what was dropped
      }
    }
  }

  /**
   * Less what will be written soon, but for more than half of the reserve: a large buffer must not
   * make a disk seem full on which blocks have left all of it.
   */
  private long freeBytes() {
    long unwritten = Math.min(room.unwrittenBytes(), reserveBytes / SNAPSHOT_SHARE);
    try {
      long usable = disk.getUsableSpace();
      lastFreeBytes = usable;
      lastTotalBytes = disk.getTotalSpace();
      return Math.max(0, usable - unwritten);
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "reading the free space of " + disk, e);
    }
  }
}
