package io.distfs.mount.point;

import io.distfs.shared.error.Reasons;
import io.distfs.shared.mount.RequestTimeouts;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This machine's {@link RequestTimeouts}. */
public final class KernelTimeouts {
  private static final Logger LOG = LoggerFactory.getLogger(KernelTimeouts.class);

  private KernelTimeouts() {}

  /** A sandbox that hides them does not prevent a mount: they then count as unset. */
  public static RequestTimeouts current() {
    try {
      return RequestTimeouts.read(Path.of("/"));
    } catch (IOException e) {
      LOG.warn("cannot read the kernel's FUSE request timeouts; assuming none: {}", Reasons.of(e));
      return RequestTimeouts.NONE;
    }
  }
}
