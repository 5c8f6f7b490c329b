package io.distfs.server.dashboard;

import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FilesystemStatistics;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.health.ClusterSummary;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.Inspector;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.Query;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.transport.InspectRpcs;
import io.distfs.shared.transport.MetadataRpcs;
import io.distfs.shared.transport.MonitoringRpcs;
import io.distfs.shared.transport.Rpc;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.Empty;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads from the leader with the requests of the command line, also if this server leads. None of
 * them recalls a lease. Methods block, and throw {@link FsException} if the leader does not
 * respond. Thread-safe.
 *
 * @param own this server's view of the cluster
 */
record LeaderReader(Supplier<ClusterState> own, RpcClient rpc) {

  private static final Duration LIMIT = Duration.ofSeconds(3);

  /** One more after a change of the leader. */
  private static final int ATTEMPTS_MAX = 2;

  /** The leader's view, or this server's own if no other leads and responds. */
  ClusterSummary summary(Supplier<ClusterSummary> ownSummary) {
    for (int attempt = 1; ; attempt++) {
      ClusterState before = own.get();
      ClusterSummary summary = leadersSummary(before).orElseGet(ownSummary);
      if (attempt == ATTEMPTS_MAX || !summary.namesAnotherLeaderThan(before)) {
        return summary;
      }
    }
  }

  private Optional<ClusterSummary> leadersSummary(ClusterState state) {
    if (state.hasLeader()) {
      return Optional.empty();
    }
    try {
      return Optional.of(ask(state, MonitoringRpcs.HEALTH, Empty.MESSAGE));
    } catch (FsException _) {
      return Optional.empty();
    }
  }

  Inspector inspector() {
    return new Inspector(request -> ask(InspectRpcs.INSPECT, request));
  }

  List<History.Sample> history() {
    return ask(HistoryCodec.RPC, Empty.MESSAGE);
  }

  FilesystemStatistics space() {
    return query(new Query.StatFilesystem(), Answer.Statistics.class).statistics();
  }

  Answer.Savings savings() {
    return query(new Query.GetSavings(), Answer.Savings.class);
  }

  Map<String, Long> snapshots() {
    List<SnapshotInfo> all = new ArrayList<>();
    List<SnapshotInfo> page;
    do {
      page =
          query(
                  new Query.ListSnapshots(
                      InodeId.ROOT, true, all.isEmpty() ? 0 : all.getLast().number()),
                  Answer.Snapshots.class)
              .page();
      all.addAll(page);
    } while (page.size() == Query.PAGE_MAX);
    return Map.of(
        "count",
        (long) all.size(),
        "heldBytes",
        all.stream().mapToLong(SnapshotInfo::heldBytes).sum(),
        "newestSeconds",
        all.isEmpty() ? 0 : all.getLast().created().seconds());
  }

  /** The fullest quotas. */
  List<QuotaRow> quotas(int limit) {
    List<Quota> fullest = List.of();
    List<Quota> page = quotasAfter(SettingsOwner.of(new InodeId(0)));
    while (!page.isEmpty()) {
      fullest =
          Stream.concat(fullest.stream(), page.stream())
              .sorted(Comparator.comparingDouble(QuotaRow::fullness).reversed())
              .limit(limit)
              .toList();
      page = quotasAfter(page.getLast().owner());
    }
    return fullest.stream().map(quota -> new QuotaRow(quota, path(quota.owner()))).toList();
  }

  private List<Quota> quotasAfter(SettingsOwner owner) {
    return query(new Query.ListQuotas(owner), Answer.Usage.class).quotas();
  }

  private @Nullable String path(SettingsOwner owner) {
    return owner.kind() == SettingsOwner.Kind.DIRECTORY
            && query(new Query.GetPath(new InodeId(owner.id())))
                instanceof Answer.Bytes(ByteString path)
        ? Printable.of(path)
        : null;
  }

  private Answer query(Query query) {
    return ask(MetadataRpcs.QUERY, query);
  }

  private <A extends Answer> A query(Query query, Class<A> type) {
    Answer answer = query(query);
    if (answer instanceof Answer.Refused refused) {
      throw new FsException(refused.errno(), "the leader rejected " + query);
    }
    return type.cast(answer);
  }

  private <Q, R> R ask(Rpc<Q, R> type, Q request) {
    return ask(own.get(), type, request);
  }

  private <Q, R> R ask(ClusterState state, Rpc<Q, R> type, Q request) {
    ServerInfo leader = state.leader() == null ? null : state.map().server(state.leader());
    if (leader == null) {
      throw new FsException(Errno.EHOSTDOWN, "the cluster has no leader");
    }
    return rpc.ask(leader.address(), type, request, LIMIT);
  }
}
