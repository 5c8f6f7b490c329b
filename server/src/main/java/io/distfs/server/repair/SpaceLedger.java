package io.distfs.server.repair;

import io.distfs.rules.row.ServerState;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ServerReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Space that repair is taking or freeing, and that the servers' reports do not show yet. Without it
 * a second's worth of moves would overshoot every limit. Not thread-safe.
 */
final class SpaceLedger {
  private final Map<ServerId, Account> incoming = new HashMap<>();
  private final Map<ServerId, Account> outgoing = new HashMap<>();

  /** Bytes in flight, and bytes that count until a counter in the reports reaches their mark. */
  private static final class Account {
    private static final int MARKS_MAX = 1_024;

    private final NavigableMap<Long, Long> bytesByMark = new TreeMap<>();
    private long bytes;

    void holdUntil(long mark, long count) {
      bytes += count;
      long merged = bytesByMark.size() < MARKS_MAX ? 0 : bytesByMark.pollLastEntry().getValue();
      bytesByMark.merge(mark, count + merged, Long::sum);
    }

    void reached(long mark) {
      while (!bytesByMark.isEmpty() && bytesByMark.firstKey() <= mark) {
        bytes -= bytesByMark.pollFirstEntry().getValue();
      }
    }
  }

  void begin(Action action) {
    book(action, action.bytes());
  }

  void end(Action action) {
    book(action, -action.bytes());
  }

  private void book(Action action, long bytes) {
    action.added().forEach(server -> account(incoming, server).bytes += bytes);
    action.dropped().forEach(server -> account(outgoing, server).bytes += bytes);
  }

  /** Keeps counting an action that this snapshot includes, until reports do too. */
  void committed(Action action, RepairSnapshot state) {
    action
        .added()
        .forEach(
            server -> account(incoming, server).holdUntil(state.appliedIndex(), action.bytes()));
    action
        .dropped()
        .forEach(
            server ->
                account(outgoing, server).holdUntil(state.newestReclaim(server), action.bytes()));
  }

  /** The server with its pending bytes, less those that its report shows. */
  Node node(ServerInfo info, ServerState state, @Nullable ServerReport report) {
    if (report == null) {
      return new Node(info, state, null, 0, 0);
    }
    Account in = account(incoming, info.id());
    Account out = account(outgoing, info.id());
    in.reached(report.appliedIndex());
    out.reached(report.reclaimedUpTo());
    return new Node(info, state, report, in.bytes, out.bytes);
  }

  /** The same cluster, counting the actions that have begun or ended since. */
  Topology update(Topology cluster) {
    List<Node> nodes =
        cluster.nodes().stream()
            .map(each -> node(each.info(), each.state(), each.report()))
            .toList();
    return new Topology(cluster.map(), cluster.ring(), nodes, cluster.mode());
  }

  private static Account account(Map<ServerId, Account> accounts, ServerId server) {
    return accounts.computeIfAbsent(server, _ -> new Account());
  }
}
