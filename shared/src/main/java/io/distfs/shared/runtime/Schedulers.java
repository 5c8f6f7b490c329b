package io.distfs.shared.runtime;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets a simulation replace the {@link Scheduler}. Thread-safe. */
public final class Schedulers {
  /** The system property without which the choice is a constant, and costs nothing. */
  public static final String PROPERTY = "distfs.simulation";

  static final boolean IS_REPLACEABLE = Boolean.getBoolean(PROPERTY);

  private static volatile Supplier<@Nullable Scheduler> lookup = () -> null;

  private Schedulers() {}

  /**
   * From now on the scheduler of a thread is found so.
   *
   * @param ofCaller gives null for threads that are not simulated
   */
  public static void replace(Supplier<@Nullable Scheduler> ofCaller) {
    if (!IS_REPLACEABLE) {
      throw new IllegalStateException("a simulation needs -D" + PROPERTY + "=true");
    }
    lookup = ofCaller;
  }

  static Scheduler ofCaller() {
    Scheduler simulated = lookup.get();
    return simulated == null ? SystemScheduler.INSTANCE : simulated;
  }
}
