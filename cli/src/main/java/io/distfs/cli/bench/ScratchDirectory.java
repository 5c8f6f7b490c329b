package io.distfs.cli.bench;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A private directory that is removed on close. Confined to the creating thread. SIGINT and SIGTERM
 * interrupt that thread and wait for the close, so that the removal does not race with a writer.
 */
final class ScratchDirectory implements AutoCloseable {

  private static final long REMOVAL_SECONDS_MAX = 60;

  private final CountDownLatch closed = new CountDownLatch(1);
  private final Path path;

  ScratchDirectory(Path parent) throws IOException {
    path = Files.createTempDirectory(parent, "distfs-bench-");
    Thread owner = Thread.currentThread();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(owner), "distfs-bench-stop"));
  }

  Path path() {
    return path;
  }

  private void stop(Thread owner) {
    if (closed.getCount() == 0) {
      return;
    }
    owner.interrupt();
    try {
      if (!closed.await(REMOVAL_SECONDS_MAX, TimeUnit.SECONDS)) {
        System.err.println("distfs: timed out removing " + path + "; remove it yourself");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() throws IOException {
    try {
      remove(path);
    } finally {
      closed.countDown();
    }
  }

  private static void remove(Path entry) throws IOException {
    if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
      try (DirectoryStream<Path> children = Files.newDirectoryStream(entry)) {
        for (Path child : children) {
          remove(child);
        }
      }
    }
    Files.delete(entry);
  }
}
