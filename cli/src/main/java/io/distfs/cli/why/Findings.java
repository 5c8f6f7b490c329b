package io.distfs.cli.why;

import io.distfs.cli.view.Units;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.health.Severity;
import io.distfs.shared.inspect.FileState;
import io.distfs.shared.inspect.Holder;
import io.distfs.shared.inspect.SessionInfo;
import java.util.ArrayList;
import java.util.List;

/** What may make a path slow, whether or not a call is waiting now. Pure. */
final class Findings {
  /** A file written in one go has extents of 4 MiB. */
  private static final long FRAGMENT_BYTES = 256 << 10;

  private static final long FRAGMENTS_MIN = 256;

  private Findings() {}

  static List<HealthCheck> of(Evidence evidence) {
    List<HealthCheck> findings = new ArrayList<>(evidence.problems());
    FileState file = evidence.target();
    if (file == null) {
      return findings;
    }
    for (SessionInfo session : evidence.sessions()) {
      Holder holder = session.holder();
      boolean isDelegate = holder.session().equals(file.locks().delegate());
      if (session.state() != SessionInfo.State.ACTIVE
          && (isDelegate || file.leases().contains(holder.session()))) {
        String held = isDelegate ? "its lock delegation" : "a lease on it";
        findings.add(
            warning(
                "LEASE_HELD",
                holder + " holds " + held + " and is " + session.state().word(),
                "Check that host, or: " + evictCommand(holder)));
      }
    }
    if (file.changesHands()) {
      findings.add(
          warning(
              "LEASE_CONTENDED",
              "several mounts keep changing it, so each change waits for a commit",
              "Give each mount its own file or directory."));
    }
    FileState.Layout layout = file.layout();
    if (layout.extents() >= FRAGMENTS_MIN && layout.bytes() / layout.extents() < FRAGMENT_BYTES) {
      findings.add(
          warning(
              "FRAGMENTED",
              "its first %s are in %s extents"
                  .formatted(Units.bytes(layout.bytes()), Units.count(layout.extents())),
              "Run distfs compact on it."));
    }
    if (layout.underReplicatedBlocks() > 0) {
      findings.add(
          warning(
              "UNDER_REPLICATED",
              "at least " + layout.underReplicatedBlocks() + " of its blocks are under-replicated",
              "distfs status shows the repair."));
    }
    return findings;
  }

  static String evictCommand(Holder holder) {
    return "distfs mounts evict " + holder.session().value();
  }

  private static HealthCheck warning(String code, String message, String remedy) {
    return new HealthCheck(code, Severity.WARNING, message, remedy);
  }
}
