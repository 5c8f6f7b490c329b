package io.distfs.server.store;

import io.distfs.rules.row.MetaStore;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * A {@link MetaStore} on a disk. Nothing is durable until {@link #flush} or a checkpoint: after a
 * crash the state is that of some earlier write, whole.
 */
public interface DurableMetaStore extends MetaStore, AutoCloseable {
  /** Makes everything written so far durable. */
  void flush();

  /** As {@link #flush} if that is in nobody's way. About once a second, always by one thread. */
  void flushInPause();

  /**
   * Keeps what compactions write, before they give anything back, within a part of the free space.
   * Cheap; on any thread.
   */
  void tidyWithin(long freeBytes);

  /**
   * Gives back the room of small files' data that was removed, which RocksDB does by itself only
   * when about as much new data has come. Does nothing where the files' keys alone, which it writes
   * anew, might not fit. Takes a while; on any thread.
   */
  void dropRemovedData(long freeBytes);

  /**
   * About how much of the disk the state takes, less the table of small files' data: without what
   * is removed and not dropped yet, nor what is in memory only. RocksDB would count removed inline
   * data until it happens to compact it, and the state knows the exact amount.
   */
  long liveBytesWithoutInline();

  /** What is in memory only, and takes the disk's room once it is written. Cheap. */
  long unwrittenBytes();

  /**
   * Writes the whole state into an empty folder, as files without sub-folders. Tables on disk are
   * linked, not copied, where the filesystem allows it.
   */
  void checkpoint(Path folder) throws IOException;

  /**
   * Replaces the whole state by that of a checkpoint, durably. Snapshots and cursors taken before
   * go on reading the old state until they are closed.
   */
  void load(Path checkpoint) throws IOException;

  /** Reports each damage that is met from now on; the listener returns the error to throw. */
  void onDamage(Function<MetadataDamage, FsException> listener);

  /**
   * Reads the whole state and verifies its checksums. May take minutes; on any thread.
   *
   * @throws FsException caused by a {@link MetadataDamage} if it is damaged; EINTR if cancelled
   */
  void verify(BooleanSupplier isCancelled);

  /** As {@link #verify}, of a checkpoint of any server, which stays unchanged. */
  void verifyCheckpoint(Path checkpoint, BooleanSupplier isCancelled);

  @Override
  void close();
}
