package io.distfs.server.cluster;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/**
 * The claim of one process on a data folder. The kernel gives it up when the process ends, however
 * that happens; the file itself stays and names the last process.
 */
final class FolderLock implements AutoCloseable {
  /** For a process that is about to end: umount(8) returns before a mount has. */
  private static final Duration ENDING_MAX = Duration.ofSeconds(5);

  private static final long POLL_MILLIS = 50;

  private final FileChannel channel;

  private FolderLock(FileChannel channel) {
    this.channel = channel;
  }

  /**
   * Claims a folder.
   *
   * @throws FsException EBUSY if a process has it, EIO, EROFS
   */
  static FolderLock acquire(Path file) {
    try {
      FileChannel channel =
          FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (!lock(channel)) {
        channel.close();
        throw new FsException(
            Errno.EBUSY,
            "data directory "
                + file.toAbsolutePath().getParent()
                + " is in use by process "
                + Files.readString(file, StandardCharsets.US_ASCII).strip()
                + ": stop that one first, or choose another directory");
      }
      channel.truncate(0);
      byte[] pid = (ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.US_ASCII);
      channel.write(ByteBuffer.wrap(pid), 0);
      return new FolderLock(channel);
    } catch (IOException e) {
      throw IoErrors.mapped("locking " + file, e);
    }
  }

  private static boolean lock(FileChannel channel) throws IOException {
    long end = Scheduler.current().nanos() + ENDING_MAX.toNanos();
    try {
      while (channel.tryLock() == null) {
        if (Scheduler.current().nanos() - end >= 0) {
          return false;
        }
        Scheduler.current().sleep(Duration.ofMillis(POLL_MILLIS));
      }
      return true;
    } catch (OverlappingFileLockException e) {
      return false; // another server of this very process has it
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw IoErrors.mapped("unlocking the data directory", e);
    }
  }
}
