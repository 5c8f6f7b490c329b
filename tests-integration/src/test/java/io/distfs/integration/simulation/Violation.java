package io.distfs.integration.simulation;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A broken invariant. It ends the run. */
final class Violation extends Error {
  private static final long serialVersionUID = 1L;

  final Invariant invariant;

  /** What the simulation checks; docs/internals/simulation.md explains each. */
  enum Invariant {
    DURABILITY,
    COHERENCE,
    ERRORS,
    ACCOUNTING,
    LIVENESS,
    /** Something that the seed does not decide has reached a simulated thread. */
    DETERMINISM
  }

  Violation(Invariant invariant, String finding) {
    this(invariant, finding, null);
  }

  Violation(Invariant invariant, String finding, @Nullable Throwable cause) {
    super(invariant.name().toLowerCase(Locale.ROOT) + ": " + finding, cause);
    this.invariant = invariant;
  }
}
