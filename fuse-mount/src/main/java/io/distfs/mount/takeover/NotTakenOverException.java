package io.distfs.mount.takeover;

import io.distfs.mount.state.ProcessIdentity;
import io.distfs.shared.error.FsException;

/** A take-over has not happened, and has changed nothing. The message gives the cause. */
public final class NotTakenOverException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean isServed;

  public NotTakenOverException(String cause) {
    super(cause);
    isServed = false;
  }

  NotTakenOverException(ProcessIdentity owner) {
    super("process " + owner.pid() + " is the daemon");
    isServed = true;
  }

  public NotTakenOverException(FsException cause) {
    super(cause.detail(), cause);
    isServed = false;
  }

  /** Whether another daemon is known to own the mount. */
  public boolean isServed() {
    return isServed;
  }
}
