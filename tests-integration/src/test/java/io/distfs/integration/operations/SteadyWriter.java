package io.distfs.integration.operations;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Writes and fsyncs one file after another in the background, while a test works on the cluster.
 * Each file is truncated afterwards, which gives compaction work. No call may fail. Thread-safe.
 */
final class SteadyWriter implements AutoCloseable {
  private static final int FILE_BYTES_MAX = 512 << 10;
  private static final long PAUSE_MILLIS = 500;

  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final AtomicInteger durable = new AtomicInteger();
  private final String prefix;
  private final Future<?> writing;

  SteadyWriter(Path mount, String prefix) {
    this.prefix = prefix;
    writing =
        thread.scheduleWithFixedDelay(
            () -> writeNext(mount), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Returns when a file that was begun after this call is durable. */
  void awaitProgress() {
    int wanted = durable.get() + 2;
    await().atMost(Duration.ofMinutes(2)).until(() -> writing.isDone() || durable.get() >= wanted);
    requireNoFailure();
  }

  /** Compares every durable file, as a mount shows it. */
  void verifyThrough(Path mount) throws IOException {
    assertThat(durable).hasPositiveValue();
    for (int i = 0; i < durable.get(); i++) {
      assertThat(Files.readAllBytes(mount.resolve(prefix + i)))
          .as(prefix + i)
          .isEqualTo(content(i));
    }
  }

  @Override
  public void close() {
    thread.close();
    requireNoFailure();
  }

  private void requireNoFailure() {
    if (writing.state() == Future.State.FAILED) {
      throw new AssertionError("writing " + prefix + durable + " failed", writing.exceptionNow());
    }
  }

  private void writeNext(Path mount) {
    byte[] content = content(durable.get());
    ByteBuffer padded = ByteBuffer.allocate(3 * content.length).put(content).clear();
    try (FileChannel file = FileChannel.open(mount.resolve(prefix + durable), CREATE_NEW, WRITE)) {
      while (padded.hasRemaining()) {
        file.write(padded);
      }
      file.force(true);
      file.truncate(content.length).force(true);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    durable.incrementAndGet();
  }

  private byte[] content(int number) {
    SplittableRandom random = new SplittableRandom((prefix + number).hashCode());
    byte[] content = new byte[random.nextInt(1, FILE_BYTES_MAX / 3)];
    random.nextBytes(content);
    return content;
  }
}
