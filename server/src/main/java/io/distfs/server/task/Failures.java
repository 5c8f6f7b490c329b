package io.distfs.server.task;

import io.distfs.shared.error.FsException;
import io.distfs.shared.transport.NotLeaderException;
import java.util.concurrent.CompletionException;

/** Tells the failures of ordinary operation from those that need an administrator. Stateless. */
public final class Failures {
  private Failures() {}

  /**
   * Whether a failure passes by itself or has its own health code: an election, a shutdown, a peer
   * that is down or older, a full disk.
   */
  public static boolean isExpected(Throwable failure) {
    return switch (failure) {
      case NotLeaderException _ -> true;
      case CompletionException wrapper ->
          wrapper.getCause() != null && isExpected(wrapper.getCause());
      case FsException known ->
          switch (known.errno()) {
            case EAGAIN, EINTR, EHOSTDOWN, ETIMEDOUT, EOPNOTSUPP, ENOSPC -> true;
            default -> false;
          };
      default -> false;
    };
  }
}
