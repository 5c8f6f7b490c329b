package io.distfs.mount.adapter;

import java.time.Duration;

/**
 * A filesystem mounted through the kernel's FUSE. Thread-safe.
 *
 * <p>Life: mounted and answering when made; whoever unmounts (umount(8), fusermount -u) ends it,
 * which {@link #awaitEnd} tells; {@link #close} then gives back what it holds.
 */
public interface FuseAdapter extends AutoCloseable {
  /** Waits until it is unmounted and the last request answered; false if that takes longer. */
  boolean awaitEnd(Duration atMost) throws InterruptedException;

  /** Whether it takes no more requests. Those of killed callers may still be running. */
  boolean hasStopped();

  /** After the end: whether it came without an unmount, by a failure that the log names. */
  boolean hasFailed();

  /** Gives back what it holds. Only after the end. */
  @Override
  void close();
}
