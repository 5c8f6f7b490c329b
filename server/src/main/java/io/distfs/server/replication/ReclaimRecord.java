package io.distfs.server.replication;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DurableFile;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The file that says up to where this server has carried out its queue of deletions, for ever: a
 * line with a number. Without it a server that starts anew would carry out old rows again, and
 * delete a block that has come back to it since. Thread-safe.
 */
public final class ReclaimRecord {
  private final ReentrantLock lock = Scheduler.current().newLock();
  private final Path file;
  private long sequence;

  private ReclaimRecord(Path file, long sequence) {
    this.file = file;
    this.sequence = sequence;
  }

  /**
   * The record in a file, which need not be there yet.
   *
   * @throws FsException EIO if it cannot be read
   */
  public static ReclaimRecord open(Path file) {
    try {
      return new ReclaimRecord(file, Long.parseLong(Files.readString(file).strip()));
    } catch (NoSuchFileException _) {
      return new ReclaimRecord(file, 0);
    } catch (IOException | NumberFormatException e) {
      throw new FsException(Errno.EIO, file + " cannot be read: " + e, e);
    }
  }

  /** Nothing up to this row is carried out again. */
  public long sequence() {
    lock.lock();
    try {
      return sequence;
    } finally {
      lock.unlock();
    }
  }

  /** Makes durable that all rows up to this one are done. */
  void reach(long done) {
    lock.lock();
    try {
      if (done <= sequence) {
        return;
      }
      try {
        DurableFile.replace(file, (done + "\n").getBytes(StandardCharsets.US_ASCII));
        sequence = done;
      } catch (IOException e) {
        throw new FsException(Errno.EIO, file + " cannot be written: " + e, e);
      }
    } finally {
      lock.unlock();
    }
  }
}
