package io.distfs.rules.row;

import io.distfs.shared.error.Errno;

/**
 * A command is refused with an errno; what it changed so far is undone. Carries no stack trace:
 * refusals are ordinary results on the hot path.
 */
public final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final Errno errno;

  public Refusal(Errno errno) {
    super(errno.words(), null, false, false);
    this.errno = errno;
  }

  public Errno errno() {
    return errno;
  }

  /** Refuses if the condition holds. */
  public static void when(boolean condition, Errno errno) {
    if (condition) {
      throw new Refusal(errno);
    }
  }
}
