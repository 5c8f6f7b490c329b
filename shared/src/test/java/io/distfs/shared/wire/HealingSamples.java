package io.distfs.shared.wire;

import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.LostCopies;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.ServerRequest;
import io.distfs.shared.message.ServerStatus;
import io.distfs.shared.message.StoreReport;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One sample of each message of self-healing. */
final class HealingSamples {
  private static final ServerId SERVER = new ServerId(4);
  private static final BlockId BLOCK = new BlockId(0x1234);

  private HealingSamples() {}

  static Map<String, HealingChange> changes() {
    var update =
        new HealingChange.ReplicaUpdate(BLOCK, 7, List.of(SERVER), List.of(new ServerId(2)));
    Map<String, HealingChange> all = new LinkedHashMap<>();
    all.put("update-replicas", new HealingChange.UpdateReplicas(List.of(update)));
    all.put("mark-bad", new HealingChange.MarkBad(new LostCopies(SERVER, List.of(BLOCK))));
    all.put("set-out", new HealingChange.SetOut(SERVER, true));
    all.put("set-draining", new HealingChange.SetDraining(SERVER, true));
    all.put("set-quiet", new HealingChange.SetQuiet(SERVER, 7_200));
    all.put("set-placement", new HealingChange.SetPlacement(SERVER, 25, "rack-a"));
    all.put("leave", new HealingChange.Leave(SERVER, 12));
    all.put("retire", new HealingChange.Retire(SERVER));
    return all;
  }

  static List<Sample<?>> all() {
    ServerReport report =
        new ServerReport(SERVER, 1000, 100, 3, 17, 5, false)
            .withStore(new StoreReport(12, "rack-a", true, 2, BLOCK.value()));
    return List.of(
        request("estimate-drain", new ServerRequest.EstimateDrain(SERVER)),
        request("cancel-drain", new ServerRequest.CancelDrain(SERVER)),
        request("quiet", new ServerRequest.Quiet(SERVER, 7_200)),
        request("remove", new ServerRequest.Remove(SERVER, true)),
        new Sample<>(
            "healing/estimate",
            new ServerRequest.DrainEstimate(1L << 30, 1 << 20),
            ServerRequestCodec.ESTIMATE),
        new Sample<>("healing/report", report, ReportCodec.REPORT),
        new Sample<>(
            "healing/report-of-many-disks",
            report.withStore(new StoreReport(12, "rack-a", true, 2, BLOCK.value(), false, 12)),
            ReportCodec.REPORT),
        new Sample<>(
            "healing/server-states",
            List.of(new ServerStatus(SERVER, ServerStatus.State.OUT, false)),
            WireCodec.of(
                "server states",
                Codec.of(ClusterCodec::writeStatuses, ClusterCodec::readStatuses))));
  }

  private static Sample<?> request(String name, ServerRequest request) {
    return new Sample<>("healing/" + name, request, ServerRequestCodec.REQUEST);
  }
}
