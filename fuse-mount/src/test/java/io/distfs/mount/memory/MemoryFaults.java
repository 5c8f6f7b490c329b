package io.distfs.mount.memory;

import io.distfs.client.call.BeforeWait;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** What a {@link MemoryVfs} does not answer, or answers with an error. Thread-safe. */
public final class MemoryFaults {
  private final AtomicReference<@Nullable Error> error = new AtomicReference<>();
  private volatile CountDownLatch stall = new CountDownLatch(0);
  private volatile CountDownLatch closeStall = new CountDownLatch(0);
  private volatile CountDownLatch writeStall = new CountDownLatch(0);
  private final AtomicInteger stalledWrites = new AtomicInteger();
  private volatile CountDownLatch lockStall = new CountDownLatch(0);
  private final AtomicInteger lockRequests = new AtomicInteger();
  private final AtomicInteger lookups = new AtomicInteger();
  private final AtomicBoolean noSpace = new AtomicBoolean();
  private volatile boolean silent;
  private volatile boolean disconnected;
  private final AtomicInteger timeouts = new AtomicInteger();
  private volatile boolean forgetful;
  private volatile boolean leaseless;

  /** From now on reads and statfs wait for the latch, as for servers that do not answer. */
  public void stall(CountDownLatch until) {
    stall = until;
  }

  /** From now on closes wait for the latch. */
  public void stallCloses(CountDownLatch until) {
    closeStall = until;
  }

  /** From now on writes wait for the latch, as for memory, before they take their bytes. */
  public void stallWrites(CountDownLatch until) {
    writeStall = until;
  }

  /** From now on lock requests wait for the latch. */
  public void stallLocks(CountDownLatch until) {
    lockStall = until;
  }

  /** How many lock requests have arrived. */
  public int lockRequests() {
    return lockRequests.get();
  }

  /** How many writes wait. */
  public int stalledWrites() {
    return stalledWrites.get();
  }

  /** Whether names are not remembered that no server tells. */
  public void forget(boolean newForgetful) {
    forgetful = newForgetful;
  }

  boolean isForgetful() {
    return forgetful;
  }

  /** From now on servers say nothing when somebody else changes a file. */
  public void endLeases() {
    leaseless = true;
  }

  boolean isLeaseless() {
    return leaseless;
  }

  /** Whether lookups find no server that answers. */
  public void silence(boolean newSilent) {
    silent = newSilent;
  }

  /** Whether reads and writes time out, as in an outage with a full write buffer. */
  public void disconnect(boolean newDisconnected) {
    disconnected = newDisconnected;
  }

  /** How many reads and writes have timed out. */
  public int timeouts() {
    return timeouts.get();
  }

  private void requireConnection() {
    if (disconnected) {
      timeouts.incrementAndGet();
      throw new FsException(Errno.ETIMEDOUT, "no server responds");
    }
  }

  /** The next write fails with ENOSPC. */
  public void refuseNextWrite() {
    noSpace.set(true);
  }

  /** The next read fails with that. */
  public void failOnce(Error newError) {
    error.set(newError);
  }

  /** How many lookups have arrived. */
  public int lookups() {
    return lookups.get();
  }

  void beforeLookup() {
    lookups.incrementAndGet();
    if (silent) {
      throw new FsException(Errno.ETIMEDOUT, "no server answers");
    }
  }

  void beforeRead() {
    requireConnection();
    beforeAnswer();
    Error wanted = error.getAndSet(null);
    if (wanted != null) {
      throw wanted;
    }
  }

  void beforeAnswer() {
    await(stall);
  }

  void beforeWrite() {
    if (noSpace.getAndSet(false)) {
      throw new FsException(Errno.ENOSPC, "an earlier write failed");
    }
    requireConnection();
    int _ = stalledWrites.incrementAndGet();
    try {
      await(writeStall);
    } finally {
      int _ = stalledWrites.decrementAndGet();
    }
  }

  void beforeLock() {
    lockRequests.incrementAndGet();
    await(lockStall);
  }

  void beforeClose() {
    await(closeStall);
  }

  private static void await(CountDownLatch latch) {
    try {
      BeforeWait.waiting();
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FsException(Errno.EINTR, "interrupted", e);
    }
  }
}
