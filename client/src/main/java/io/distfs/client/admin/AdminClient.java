package io.distfs.client.admin;

import io.distfs.client.machine.Machine;
import io.distfs.client.machine.ServersHere;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.shared.Supported;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FilesystemStatistics;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.DiskSurvey;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.LevelPlan;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.UpgradeRequest;
import io.distfs.shared.message.VerifyQuestion;
import io.distfs.shared.message.VerifyReport;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.RetryPolicy;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.ClientTls;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MetadataRpcs;
import io.distfs.shared.transport.MonitoringRpcs;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.Rpc;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.wire.DirectoryAttribute;
import io.distfs.shared.wire.Empty;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Asks a cluster about itself, without a session: for the command line and for tests. Thread-safe;
 * every call blocks for at most its deadline.
 *
 * <p>Tries each server once, unless all are silent and one is busy, for a person wants an answer
 * now: what none of them can say is an {@link FsException} with what each of them said.
 */
@Supported
public final class AdminClient implements AutoCloseable {
  /** A server of this machine that has not answered by then counts as down. */
  private static final Duration HERE_LIMIT = Duration.ofSeconds(3);

  /** To another one, a name is looked up first, and TLS begins in a JVM that has just started. */
  private static final Duration ELSEWHERE_LIMIT = Duration.ofSeconds(10);

  /** How long to keep asking while no server responds, but one accepts connections. */
  private static final Duration BUSY_LIMIT = Duration.ofSeconds(15);

  /** The verifier reads the whole state: hours, for hundreds of millions of files. */
  private static final Duration VERIFY_LIMIT = Duration.ofDays(1);

  /** How far behind the leader a server may be that is compared with it. */
  private static final Duration BEHIND_MAX = Duration.ofSeconds(30);

  private static final Duration BEHIND_PAUSE = Duration.ofMillis(50);

  /** The transport's longest backoff after a refused connection. */
  private static final Duration RECONNECT_PAUSE = Duration.ofMillis(500);

  private final List<HostPort> servers;
  private final NettyRpcClient rpc;

  private final Machine machine;

  /** A client of the cluster these servers belong to. */
  public AdminClient(List<HostPort> servers) {

    this(servers, Machine.usualKey());
  }

  /** As {@link #AdminClient(List)}, with the key in this file. */
  public AdminClient(List<HostPort> servers, Path key) {
    this.machine = new Machine(key, servers, ClientSettings.SERVER_USER_DEFAULT);
    this.servers = machine.withLearned(servers);
    this.rpc =
        new NettyRpcClient(
            Identity.tool(),
            ServerTrust.warningUnless(ClientSettings.SERVER_USER_DEFAULT),
            machine::tls);
  }

  /**
   * A file's attributes and everything it consists of.
   *
   * @param segments in order of offset
   */
  @Supported
  public record FileLayout(
      Attributes attributes, List<Segment> segments, Map<BlockId, BlockInfo> blocks) {}

  /**
   * The cluster's state, from the leader if it answers, else from any server.
   *
   * @throws FsException EHOSTDOWN if none answers; only after 15 s if one accepts connections
   */
  public ClusterState clusterState() {
    long busyUntil = System.nanoTime() + BUSY_LIMIT.toNanos();
    return AdminRetries.call(
        new RetryPolicy(Set.of(Errno.EHOSTDOWN), RECONNECT_PAUSE, RetryPolicy.NO_LIMIT),
        this::askAll,
        (_, attempt) -> {
          boolean isBusy =
              servers.stream().anyMatch(rpc.link()::accepts) && System.nanoTime() - busyUntil < 0;
          return isBusy || (attempt == 1 && machine.hasDiscoveredServer());
        });
  }

  private ClusterState askAll() {
    prepareFor(servers);
    machine.meetGivenFirst(rpc);
    // All at once: one that hangs holds up nobody who leads, and many no longer than one.
    CompletableFuture<ClusterState> leading = new CompletableFuture<>();
    Map<HostPort, CompletableFuture<ClusterState>> asked = new LinkedHashMap<>();
    for (HostPort server : servers) {
      asked.put(server, stateOf(server, leading));
    }
    CompletableFuture<Void> all =
        CompletableFuture.allOf(asked.values().toArray(CompletableFuture[]::new));
    Object _ = CompletableFuture.anyOf(leading, all.handle((_, _) -> true)).join();
    return leading.isDone() ? leading.join() : withoutLeader(asked);
  }

  private CompletableFuture<ClusterState> stateOf(
      HostPort server, CompletableFuture<ClusterState> leading) {
    return rpc.question(server, ClusterRpcs.CLUSTER, Empty.MESSAGE, limit(server))
        .thenApply(
            said -> {
              // Anybody may have answered on this machine: his word is for showing only.
              ClusterState state = ServersHere.isHere(server) ? said : machine.heard(said);
              if (state.answering().equals(state.leader())) {
                boolean _ = leading.complete(state);
              }
              return state;
            });
  }

  /** Every answer is there, and none is the leader's own. */
  private ClusterState withoutLeader(Map<HostPort, CompletableFuture<ClusterState>> asked) {
    ClusterState any = null;
    List<String> failures = new ArrayList<>();
    for (Map.Entry<HostPort, CompletableFuture<ClusterState>> each : asked.entrySet()) {
      try {
        any = answer(each.getValue());
      } catch (FsException e) {
        String address = each.getKey().toString();
        failures.add(e.detail().startsWith(address) ? e.detail() : address + ": " + e.detail());
      }
    }
    if (any == null) {
      throw new FsException(Errno.EHOSTDOWN, "no server responds; " + String.join("; ", failures));
    }
    ClusterState fromLeader = askLeaderOf(any);
    return fromLeader == null ? any : fromLeader;
  }

  /**
   * Gets this machine's key first, where it needs one: that may take longer than a server has to
   * answer.
   *
   * @throws FsException EACCES without one, with what to do
   */
  private void prepareFor(List<HostPort> asked) {
    if (!asked.stream().allMatch(ServersHere::isHere)) {
      ClientTls _ = machine.tls();
    }
  }

  /** The cluster as one server sees it. */
  public ClusterState clusterState(HostPort server) {
    return call(server, ClusterRpcs.CLUSTER, Empty.MESSAGE, limit(server));
  }

  /** Lets one server check its whole metadata structure. */
  public VerifyReport verify(HostPort server) {
    return call(server, MonitoringRpcs.VERIFY, new VerifyQuestion.Now(), VERIFY_LIMIT);
  }

  /**
   * Marks an entry of the log, as of which each server checks its metadata, whatever changes
   * meanwhile.
   *
   * @return its index, which is always present
   * @throws FsException EHOSTDOWN if there is no leader
   */
  public OptionalLong mark() {
    return OptionalLong.of(askLeader(MonitoringRpcs.VERIFY_MARK, new VerifyQuestion.Mark()));
  }

  /**
   * What one server found as of a marked entry; waits for a server that is somewhat behind.
   *
   * @throws FsException EAGAIN if it has not come to that entry
   */
  public VerifyReport verify(HostPort server, long index) {
    VerifyQuestion question = new VerifyQuestion.At(index);
    return AdminRetries.call(
        new RetryPolicy(Set.of(Errno.EAGAIN), BEHIND_PAUSE, BEHIND_MAX),
        () -> call(server, MonitoringRpcs.VERIFY, question, VERIFY_LIMIT),
        RetryPolicy.Condition.ALWAYS);
  }

  /**
   * Has the newest level that all servers know begin, after a day or now. Where they know nothing
   * newer the answer is the level there is.
   *
   * @throws FsException with what is in the way; EBUSY names the local clients for which the level
   *     waits
   */
  public LevelPlan upgrade(boolean now) {
    return askSocket(AdminRpcs.UPGRADE, now ? UpgradeRequest.NOW : UpgradeRequest.AFTER_TRIAL);
  }

  /** As {@code upgrade(true)}, even if the level locks local clients out. */
  public LevelPlan forceUpgrade() {
    try {
      return askSocket(AdminRpcs.UPGRADE, UpgradeRequest.FORCED);
    } catch (FsException e) {
      if (e.errno() != Errno.EBADMSG) {
        throw e;
      }
      return upgrade(true); // a leader of 0.4.0 waits for no client
    }
  }

  /**
   * Asks the leader by way of a server on this machine, over its admin socket.
   *
   * @throws FsException with what is in the way
   */
  <Q, R> R askSocket(Rpc<Q, R> type, Q request) {
    ServersHere here = new ServersHere(rpc, servers);
    if (here.isEmpty()) {
      List<ServerInfo> all = clusterState().map().servers();
      here = new ServersHere(rpc, all.stream().map(ServerInfo::address).toList());
    }
    return here.ask(type, request);
  }

  /** Space and inodes. */
  public FilesystemStatistics statistics() {
    return switch (query(new Query.StatFilesystem())) {
      case Answer.Statistics answer -> answer.statistics();
      case Answer other -> throw unexpected(other);
    };
  }

  /** What compression and deduplication save. */
  public Answer.Savings savings() {
    return (Answer.Savings) query(new Query.GetSavings());
  }

  /** How many deleted snapshots still hold space. */
  public int snapshotsDeleting() {
    return ((Answer.Snapshots) query(new Query.ListSnapshots(InodeId.ROOT, false, Long.MAX_VALUE)))
        .deleting();
  }

  /** The settings in effect for a directory. */
  public List<DirectoryAttribute.Line> settings(InodeId directory) {
    return DirectoryAttribute.describe(directory, this::query);
  }

  /** Where a file lies. ESTALE if there is no such inode. */
  public FileLayout layout(InodeId inode) {
    Attributes attributes =
        switch (query(new Query.GetAttributes(inode))) {
          case Answer.Node node -> node.attributes();
          case Answer other -> throw unexpected(other);
        };
    List<Segment> segments = new ArrayList<>();
    Map<BlockId, BlockInfo> blocks = new LinkedHashMap<>();
    long offset = 0;
    while (attributes.content().allocatedBytes() > 0 && offset < attributes.size()) {
      FileMap map =
          switch (query(new Query.GetFileMap(inode, offset, attributes.size() - offset))) {
            case Answer.Map answer -> answer.map();
            case Answer other -> throw unexpected(other);
          };
      segments.addAll(map.segments());
      map.blocks().forEach(block -> blocks.put(block.block(), block));
      if (map.end() <= offset) {
        break;
      }
      offset = map.end();
    }
    return new FileLayout(attributes, List.copyOf(segments), Map.copyOf(blocks));
  }

  @Override
  public void close() {
    rpc.close();
  }

  /** Internal: the paths of all files, also in snapshots, with a block that has no good replica. */
  public SortedSet<String> lostFiles() {
    SortedSet<String> paths = new TreeSet<>();
    ByteString position = ByteString.EMPTY;
    do {
      var page = (Answer.LostFiles) query(new Query.ListLostFiles(position));
      page.paths().forEach(path -> paths.add(FileName.printable(path.toByteArray())));
      position = page.position();
    } while (position.length() > 0);
    return paths;
  }

  Answer query(Query query) {
    Answer answer = askPatiently(query);
    if (answer instanceof Answer.Refused refused) {
      throw new FsException(refused.errno(), "refused: " + query);
    }
    return answer;
  }

  /** A query changes nothing, so it is repeated while the leader is only busy. */
  private Answer askPatiently(Query query) {
    return AdminRetries.atLeader(
        new RetryPolicy(
            Set.of(Errno.ETIMEDOUT), Duration.ZERO, ClientSettings.OPERATION_DEADLINE_DEFAULT),
        () -> leader(clusterState()).address(),
        (leader, _) -> ask(leader, MetadataRpcs.QUERY, query),
        (leader, _) -> rpc.link().accepts(leader));
  }

  static ServerInfo leader(ClusterState state) {
    ServerInfo leader = state.leader() == null ? null : state.map().server(state.leader());
    if (leader == null) {
      throw new FsException(Errno.EHOSTDOWN, "the cluster has no leader now");
    }
    return leader;
  }

  private @Nullable ClusterState askLeaderOf(ClusterState state) {
    ServerInfo leader = state.leader() == null ? null : state.map().server(state.leader());
    if (leader == null) {
      return null;
    }
    try {
      return clusterState(leader.address());
    } catch (FsException e) {
      if (e.errno() == Errno.EACCES) {
        throw e;
      }
      // Named as the leader but not answering: the follower's word is the best there is, and the
      // absence of reports in it says that the leader is silent.
      return null;
    }
  }

  DiskSurvey disks() {
    ClusterState state = clusterState();
    prepareFor(state.map().servers().stream().map(ServerInfo::address).toList());
    return DiskSurvey.take(
        state,
        server -> rpc.question(server, MonitoringRpcs.VITALS, Empty.MESSAGE, ELSEWHERE_LIMIT));
  }

  <Q, R> R askLeader(Rpc<Q, R> type, Q request) {
    return ask(leader(clusterState()).address(), type, request);
  }

  <Q, R> R ask(HostPort server, Rpc<Q, R> type, Q request) {
    return call(server, type, request, limit(server));
  }

  private static Duration limit(HostPort server) {
    return ServersHere.isHere(server) ? HERE_LIMIT : ELSEWHERE_LIMIT;
  }

  private <Q, R> R call(HostPort to, Rpc<Q, R> type, Q request, Duration limit) {
    prepareFor(List.of(to));
    return rpc.ask(to, type, request, limit);
  }

  private static <T> T answer(CompletableFuture<T> future) {
    try {
      return Futures.join(future);
    } catch (NotLeaderException moved) {
      throw moved.asRetryable();
    }
  }

  private static IllegalStateException unexpected(Answer answer) {
    return new IllegalStateException("answer of the wrong kind: " + answer);
  }
}
