package io.distfs.server.assembly;

import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Things to close in the reverse order of their making, each whatever becomes of the others.
 * Confined to one thread at a time.
 */
public final class Closing implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Closing.class);

  private static final long LONG_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final ArrayDeque<Step> steps = new ArrayDeque<>();

  private record Step(String name, AutoCloseable resource) {}

  /** Remembers a resource; gives it back. */
  public <T extends AutoCloseable> T add(String name, T resource) {
    steps.push(new Step(name, resource));
    return resource;
  }

  @Override
  public void close() {
    while (!steps.isEmpty()) {
      Step step = steps.pop();
      long began = Scheduler.current().nanos();
      try {
        step.resource().close();
      } catch (Exception e) {
        LOG.warn("closing the {} failed", step.name(), e);
      }
      long tookNanos = Scheduler.current().nanos() - began;
      if (tookNanos > LONG_NANOS) { // whoever waits for the end of a server wants to know for what
        LOG.info(
            "closing the {} took {} s", step.name(), TimeUnit.NANOSECONDS.toSeconds(tookNanos));
      }
    }
  }
}
