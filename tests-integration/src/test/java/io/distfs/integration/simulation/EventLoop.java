package io.distfs.integration.simulation;

import io.distfs.shared.runtime.ThreadKind;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A simulated thread that runs tasks in their order. It starts with the first. */
final class EventLoop implements Executor {
  private final SimulatedProcess process;
  private final String name;
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private @Nullable Thread thread;
  private boolean isIdle;

  EventLoop(SimulatedProcess process, String name) {
    this.process = process;
    this.name = name;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (thread == null) {
      thread = process.start(ThreadKind.VIRTUAL, name, this::run);
    } else if (isIdle) {
      LockSupport.unpark(thread);
    }
  }

  boolean isCurrent() {
    return Thread.currentThread().equals(thread);
  }

  private void run() {
    while (!process.hasEnded()) {
      Runnable task = tasks.poll();
      isIdle = task == null;
      if (task == null) {
        LockSupport.park(this);
      } else {
        task.run();
      }
    }
  }
}
