package io.distfs.integration.simulation;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A lock before which another thread may run, so that the gaps between critical sections are tried.
 * It belongs to no run, since a static field may hold it.
 */
final class YieldingLock extends ReentrantLock {
  private static final long serialVersionUID = 1L;
  private static final StackWalker STACK = StackWalker.getInstance();
  private static final int FRAMES_MAX = 12;

  YieldingLock(boolean isFair) {
    super(isFair);
  }

  @Override
  public void lock() {
    SimulatedProcess process = Simulator.processOfCaller();
    Simulator.SimulatedThread caller = process == null ? null : process.simulator().running();
    if (caller != null && caller.locksHeld == 0) {
      caller.offerTurn(() -> !isInMonitor());
    }
    super.lock();
    count(1);
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    super.lockInterruptibly();
    count(1);
  }

  @Override
  public boolean tryLock() {
    boolean isTaken = super.tryLock();
    count(isTaken ? 1 : 0);
    return isTaken;
  }

  @Override
  public void unlock() {
    super.unlock();
    count(-1);
  }

  private static void count(int change) {
    SimulatedProcess process = Simulator.processOfCaller();
    Simulator.SimulatedThread caller = process == null ? null : process.simulator().running();
    if (caller != null) {
      caller.locksHeld += change;
    }
  }

  /** The JVM would wake a second caller of {@code compute}, at a time that no seed decides. */
  private static boolean isInMonitor() {
    return STACK.walk(
        frames ->
            frames
                .limit(FRAMES_MAX)
                .anyMatch(frame -> frame.getClassName().equals(ConcurrentHashMap.class.getName())));
  }
}
