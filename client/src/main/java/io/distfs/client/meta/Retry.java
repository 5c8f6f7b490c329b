package io.distfs.client.meta;

import io.distfs.shared.error.Errno;
import java.util.Set;

/** Internal: which failures of a call say nothing about the request itself. */
public final class Retry {
  /** The failures for which {@link #isWorthwhile} holds. */
  public static final Set<Errno> ERRNOS =
      Set.of(Errno.EAGAIN, Errno.EHOSTDOWN, Errno.ETIMEDOUT, Errno.EBUSY);

  private Retry() {}

  /** Whether another attempt, perhaps elsewhere, may succeed. */
  public static boolean isWorthwhile(Errno errno) {
    return ERRNOS.contains(errno);
  }
}
