package io.distfs.integration.simulation;

import java.util.concurrent.locks.ReentrantLock;

/**
 * A lock before which another thread may run, so that the gaps between critical sections are tried.
 * It belongs to no run, since a static field may hold it.
 */
final class YieldingLock extends ReentrantLock {
  private static final long serialVersionUID = 1L;

  YieldingLock(boolean isFair) {
    super(isFair);
  }

  @Override
  public void lock() {
    Simulator.SimulatedThread caller = Simulator.caller();
    if (caller != null) {
      caller.mayYield();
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
    Simulator.SimulatedThread caller = Simulator.caller();
    if (caller != null) {
      caller.locksHeld += change;
    }
  }
}
