package io.distfs.cli.command;

import io.distfs.shared.cluster.ShardPlacement;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.ServerStatus;
import java.util.ArrayList;
import java.util.List;

/** Tells {@code distfs set} why a class is impossible or risky. The servers decide. Pure. */
record ClassAdvice(StorageClass wanted, ClusterState state) {
  String refusal() {
    return wanted instanceof StorageClass.Coded code
        ? new ShardPlacement(state.map(), code).refusal(inService())
        : "there is no store for "
            + wanted
            + ", or it is read-only; see 'distfs stores', and 'distfs stores add'";
  }

  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (wanted instanceof StorageClass.Coded code) {
      if (code.parity() == 1) {
        warnings.add(
            "Warning: %s survives one failure only. A second one before the repair loses data."
                .formatted(code));
      }
      if (inService().size() <= code.shards()) {
        warnings.add(
            "Warning: %s leaves no spare server. The shards of a lost one are rebuilt only on its replacement."
                .formatted(code));
      }
    }
    return warnings;
  }

  private List<ServerId> inService() {
    return state.local().servers().stream()
        .filter(
            status ->
                status.state() == ServerStatus.State.UP
                    || status.state() == ServerStatus.State.SILENT)
        .map(ServerStatus::server)
        .toList();
  }
}
