package io.distfs.mount.point;

import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the OOM killer choose other processes first, since the daemon holds the unsent changes of
 * all programs. Keeper and successors inherit the adjustment. Stateless.
 */
public final class OomScore {
  private static final Logger LOG = LoggerFactory.getLogger(OomScore.class);

  /** Not -1000: a daemon that has filled its own cgroup must be killed, so that it can recover. */
  private static final int ADJUSTMENT = -900;

  private OomScore() {}

  /** Does nothing for other users than root. */
  public static void lower() {
    if (Unmounter.isRoot()) {
      lower(ProcessFiles.own("oom_score_adj"));
    }
  }

  static void lower(Path file) {
    try {
      // A negative value is the choice of an administrator or a supervisor.
      if (!Files.readString(file).startsWith("-")) {
        Files.writeString(file, Integer.toString(ADJUSTMENT));
      }
    } catch (IOException e) {
      LOG.info("the OOM score is not lowered, which needs CAP_SYS_RESOURCE: {}", e.getMessage());
    }
  }
}
