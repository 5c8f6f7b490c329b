package io.distfs.integration.sharedcluster;

import static io.distfs.integration.syscall.Flags.O_RDONLY;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.distfs.integration.syscall.Attributes;
import io.distfs.integration.syscall.Data;
import io.distfs.integration.syscall.Descriptors;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;

/**
 * Threads that each follow a file as {@code tail -f} does, without its pauses: they read to the
 * end, and start over when the file has become shorter. Confined to the thread that creates it.
 */
final class LogFollowers implements AutoCloseable {
  private static final int COUNT = 3;
  private static final int BUFFER_BYTES = 8192;
  private static final int WAIT_SECONDS_MAX = 60;

  private final ExecutorService threads = Executors.newFixedThreadPool(COUNT);
  private final List<Integer> descriptors = new ArrayList<>();
  private final List<Future<String>> outputs = new ArrayList<>();
  private final Semaphore polls = new Semaphore(0);
  private volatile boolean isStopped;

  /** Returns once all have opened the file. */
  LogFollowers(Path file) {
    for (int i = 0; i < COUNT; i++) {
      int fd = Descriptors.open(file.toString(), O_RDONLY);
      descriptors.add(fd);
      outputs.add(threads.submit(() -> follow(fd)));
    }
  }

  private String follow(int fd) {
    StringBuilder printed = new StringBuilder();
    long offset = 0;
    while (!isStopped) {
      if (Attributes.fstat(fd).size() < offset) {
        offset = 0;
      }
      String text = Data.preadText(fd, BUFFER_BYTES, offset);
      printed.append(text);
      offset += text.length();
      polls.release();
    }
    return printed.toString();
  }

  /** Returns when any follower has finished another read, so that a writer cannot outrun them. */
  void awaitPoll() throws InterruptedException, ExecutionException, TimeoutException {
    polls.drainPermits();
    if (!polls.tryAcquire(WAIT_SECONDS_MAX, SECONDS)) {
      String _ = stop(); // throws what has ended them
      throw new TimeoutException("no follower has read for " + WAIT_SECONDS_MAX + " s");
    }
  }

  /** What all have printed, one after another. */
  String stop() throws InterruptedException, ExecutionException, TimeoutException {
    isStopped = true;
    StringBuilder printed = new StringBuilder();
    for (Future<String> output : outputs) {
      printed.append(output.get(WAIT_SECONDS_MAX, SECONDS));
    }
    return printed.toString();
  }

  @Override
  public void close() {
    isStopped = true;
    threads.close();
    descriptors.forEach(Descriptors::close);
  }
}
