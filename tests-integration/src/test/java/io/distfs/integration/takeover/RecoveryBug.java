package io.distfs.integration.takeover;

import io.distfs.integration.harness.SourceEdit;
import java.util.List;

/** A bug in a successor daemon, which {@code RecoveryIT} must notice. */
public enum RecoveryBug {
  A_RESENT_APPEND_IS_EXECUTED;

  /** What injects it. */
  public List<SourceEdit> edits() {
    return switch (this) {
      case A_RESENT_APPEND_IS_EXECUTED ->
          List.of(
              new SourceEdit(
                  "fuse-mount", "mount/direct/ResentOutcomes", "OpenFlags.O_APPEND", "0"));
    };
  }
}
