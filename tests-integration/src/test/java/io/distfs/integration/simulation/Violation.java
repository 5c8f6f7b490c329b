package io.distfs.integration.simulation;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A broken invariant. It ends the run. */
final class Violation extends Error {
  private static final long serialVersionUID = 1L;

  private static final int KIND_WORDS = 5;

  final Invariant invariant;

  /** What the simulation checks; docs/internals/simulation.md explains each. */
  enum Invariant {
    DURABILITY,
    COHERENCE,
    CONFINEMENT,
    ERRORS,
    TIMEOUTS,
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

  /** One line. */
  String summary() {
    return String.valueOf(getMessage()).lines().findFirst().orElseThrow()
        + (getCause() == null ? "" : " (" + getCause() + ")");
  }

  /** Whether another one breaks this invariant, and begins with the same words. */
  boolean isLike(@Nullable Violation other) {
    return other != null && other.kind().equals(kind());
  }

  private List<String> kind() {
    return Stream.of(summary().split("\\s+"))
        .filter(word -> word.matches("[a-zA-Z:]+"))
        .limit(KIND_WORDS)
        .toList();
  }
}
