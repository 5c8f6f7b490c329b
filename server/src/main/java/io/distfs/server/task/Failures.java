package io.distfs.server.task;

import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.transport.NotLeaderException;

/** Tells the failures of ordinary operation from those that need an administrator. Stateless. */
public final class Failures {
  private Failures() {}

  /**
   * Whether a failure passes by itself or has its own health code: an election, a shutdown, a peer
   * that is down or older, a full disk.
   */
  public static boolean isExpected(Throwable failure) {
    return switch (Futures.cause(failure)) {
      case NotLeaderException _ -> true;
      case FsException known ->
          switch (known.errno()) {
            case EAGAIN, EINTR, EHOSTDOWN, ETIMEDOUT, EOPNOTSUPP, ENOSPC -> true;
            default -> false;
          };
      default -> false;
    };
  }
}
