package io.distfs.integration.coherence;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** Lets a {@link Trouble} hold back or dismiss workers of a {@link Crowd}. Thread-safe. */
final class Roster {
  /** Completes when all workers have their files open. */
  final CompletableFuture<Void> begun = new CompletableFuture<>();

  private final ReentrantReadWriteLock others = new ReentrantReadWriteLock(true);
  private final CountDownLatch onLastMount = new CountDownLatch(Crowd.ON_EACH_MOUNT);
  private volatile boolean vacating;

  /** Runs something while no call is in flight on any mount but the last. */
  void whileOthersRest(Runnable task) {
    others.writeLock().lock();
    try {
      task.run();
    } finally {
      others.writeLock().unlock();
    }
  }

  /** Returns when the workers on the last mount have ended and closed their files. */
  void vacateLastMount() throws InterruptedException {
    vacating = true;
    assertThat(onLastMount.await(1, TimeUnit.MINUTES)).as("workers have left").isTrue();
  }

  /** Runs a worker's next calls when it may; false if the worker is to end. */
  boolean step(boolean isOnLastMount, Runnable calls) {
    if (isOnLastMount) {
      calls.run();
      return !vacating;
    }
    others.readLock().lock();
    try {
      calls.run();
      return true;
    } finally {
      others.readLock().unlock();
    }
  }

  /** A worker has ended. */
  void left(boolean isOnLastMount) {
    if (isOnLastMount) {
      onLastMount.countDown();
    }
  }
}
