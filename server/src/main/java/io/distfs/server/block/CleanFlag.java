package io.distfs.server.block;

import io.distfs.server.block.format.FileState;
import io.distfs.server.block.format.FileStateCodec;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The state page of an open block file. It is durably "in use" before any slot changes, so a page
 * that says "clean" names a current list. Older versions reset it when they open the file, and name
 * no list when they close it. Thread-safe.
 */
final class CleanFlag {
  private final BlockFile file;

  /** Held across the I/O of the page, for which every change of a slot has to wait anyway. */
  private final ReentrantLock lock = Scheduler.current().newLock();

  private final AtomicLong changes = new AtomicLong();

  /** True at first, whatever the page says: a killed process may have reset it without an fsync. */
  private volatile boolean mayBeSetOnDisk = true;

  CleanFlag(BlockFile file) {
    this.file = file;
  }

  /** For a new file. The caller fsyncs it. */
  void initialize() throws IOException {
    file.writeState(FileState.IN_USE);
    mayBeSetOnDisk = false;
  }

  /** The number of calls of {@link #clear} so far. */
  long changes() {
    return changes.get();
  }

  /** Must succeed before each write to a slot. */
  void clear() {
    lock.lock();
    try {
      changes.incrementAndGet();
      if (mayBeSetOnDisk) {
        write(FileState.IN_USE);
        file.awaitSync(); // the commit: from here on no start trusts the list
        mayBeSetOnDisk = false;
      }
    } finally {
      lock.unlock();
    }
  }

  /** Writes a clean state, unless there were further changes. The caller fsyncs it. */
  boolean set(FileState state, long changesCovered) {
    lock.lock();
    try {
      if (changes.get() != changesCovered) {
        return false;
      }
      mayBeSetOnDisk = true;
      write(state);
      return true;
    } finally {
      lock.unlock();
    }
  }

  private void write(FileState state) {
    try {
      file.writeState(state);
    } catch (IOException e) {
      throw file.deviceFailed(FileStateCodec.PAGE_OFFSET, e);
    }
  }
}
