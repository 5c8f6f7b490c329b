package io.distfs.client.machine;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;

/**
 * Serializes the updates of a file that several processes share. Each update replaces the file, so
 * the lock is on {@code FILE.lock}. Thread-safe.
 */
final class UpdateLock {
  private static final Duration POLL = Duration.ofMillis(10);
  private static final String UID = "unix:uid";

  /** Reads and replaces the file. */
  interface Update {
    void run() throws IOException;
  }

  private UpdateLock() {}

  /**
   * Synchronized, because a POSIX lock does not exclude the threads of its process.
   *
   * @param waitMax for another process, which may be paused
   */
  static synchronized void run(Path file, Duration waitMax, Update update) throws IOException {
    Path lock = file.resolveSibling(file.getFileName() + ".lock");
    create(lock);
    try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.WRITE, NOFOLLOW_LINKS)) {
      Deadline deadline = Deadline.in(ClientClock.system(), waitMax);
      while (channel.tryLock() == null) {
        if (deadline.passed()) {
          throw new IOException("another process holds " + lock + "; 'lslocks' names it");
        }
        Waiting.pause(POLL);
      }
      update.run();
    }
  }

  private static void create(Path lock) throws IOException {
    try {
      // Whoever can read it can block all updates.
      Files.createFile(
          lock, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    } catch (FileAlreadyExistsException _) {
      return; // from an earlier update
    }
    // Root may use the key of another user, who must not be locked out by that.
    if (Files.getAttribute(lock, UID, NOFOLLOW_LINKS).equals(0)) {
      Files.setAttribute(
          lock, UID, Files.getAttribute(lock.resolveSibling("."), UID), NOFOLLOW_LINKS);
    }
  }
}
