package io.distfs.mount.point;

import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.LibC;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The POSIX session of the mount's process. */
public final class ProcessSession {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessSession.class);

  private ProcessSession() {}

  /**
   * Leaves the caller's terminal and process group. Call it only after mounting: until then autofs
   * blocks every process outside the automounter's group that touches the mount point.
   */
  public static void detach() {
    try {
      LibC.SETSID.call();
    } catch (FsException e) {
      LOG.warn("the mount stays in the session of its caller: {}", e.getMessage());
    }
  }
}
