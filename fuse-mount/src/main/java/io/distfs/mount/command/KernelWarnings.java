package io.distfs.mount.command;

import io.distfs.shared.mount.RequestTimeouts;
import java.util.Optional;

/** Where the kernel's settings weaken a guarantee of the mount. */
final class KernelWarnings {
  private KernelWarnings() {}

  /**
   * The warning for a mount that has a request timeout. The kernel does not reveal it, so after a
   * take-over this assumes that the sysctls are as they were at the first daemon's start.
   *
   * @param isNegotiated false with libfuse 2, and for a mount that version 0.3.0 has made
   */
  static Optional<String> of(RequestTimeouts timeouts, boolean isNegotiated) {
    long limit = timeouts.limitSeconds(isNegotiated);
    if (limit == 0) {
      return Optional.empty();
    }
    long longest = timeouts.limitSeconds(true);
    String alternative =
        longest > limit ? "; or mount again with the direct adapter, for " + longest + " s" : "";
    return Optional.of(
        timeouts.describe(isNegotiated) + "; " + RequestTimeouts.REMEDY + alternative);
  }
}
