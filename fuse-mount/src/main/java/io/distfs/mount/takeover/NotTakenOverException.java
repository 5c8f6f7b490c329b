package io.distfs.mount.takeover;

import io.distfs.shared.error.FsException;

/** A take-over has not happened, and has changed nothing. The message gives the cause. */
public final class NotTakenOverException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public NotTakenOverException(String cause) {
    super(cause);
  }

  public NotTakenOverException(FsException cause) {
    super(cause.detail(), cause);
  }
}
