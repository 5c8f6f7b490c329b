package io.distfs.integration.simulation;

import io.distfs.rules.row.Level;
import io.distfs.server.cluster.JoiningFolder;
import io.distfs.server.cluster.Predecessor;
import io.distfs.server.disk.DiskSetup;
import io.distfs.server.security.Neighbours;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.inspect.InspectCodec;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.maintenance.DiskRequest;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.JobRequest;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.AdminRequest;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.EnrolReply;
import io.distfs.shared.message.Introduction;
import io.distfs.shared.message.ServerRequest;
import io.distfs.shared.message.ServerWish;
import io.distfs.shared.message.VerifyQuestion;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.StoreRequest;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.Listener;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Reception;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.AdminCodec;
import io.distfs.shared.wire.BlockCodec;
import io.distfs.shared.wire.ClusterCodec;
import io.distfs.shared.wire.Empty;
import io.distfs.shared.wire.HealthCodec;
import io.distfs.shared.wire.MaintenanceCodec;
import io.distfs.shared.wire.ServerRequestCodec;
import io.distfs.shared.wire.StoreRequestCodec;
import io.distfs.shared.wire.VerifyCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Requests to servers, as the command line makes them. Each may fail with an operating error. */
final class Commands {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final Cluster cluster;
  private final RpcClient rpc;

  /** For the caller's process. */
  Commands(Cluster cluster, Host host) {
    this.cluster = cluster;
    this.rpc = new SimulatedRpc(cluster.network, host, Identity.tool());
  }

  private HostPort leader() {
    SimulatedServer leader = cluster.leader();
    if (leader == null) {
      throw new FsException(Errno.EHOSTDOWN, "the cluster has no leader");
    }
    return leader.address;
  }

  private ByteBuffer ask(MessageKind kind, ByteBuffer request) {
    return rpc.ask(leader(), kind, request, LIMIT);
  }

  private ByteBuffer askSocket(HostPort server, MessageKind kind, ByteBuffer request) {
    return rpc.ask(SimulatedNetwork.adminSocket(server), kind, request, LIMIT);
  }

  ClusterState state() {
    return ClusterCodec.STATE.decode(
        ask(MessageKind.CLUSTER, ClusterCodec.REQUEST.encode(Empty.MESSAGE)));
  }

  List<HealthCheck> health() {
    return HealthCodec.REPORT.decode(ask(MessageKind.HEALTH, ByteBuffer.allocate(0))).checks();
  }

  List<Activity> activities() {
    return MaintenanceCodec.STATUS
        .decode(ask(MessageKind.ACTIVITIES, ByteBuffer.allocate(0)))
        .activities();
  }

  /** Whether a server responds that it does not hold a block. */
  boolean denies(SimulatedServer server, BlockId block) {
    try {
      ByteBuffer _ =
          rpc.ask(
              server.address,
              MessageKind.BLOCK_SALVAGE,
              BlockCodec.READ.encode(new BlockRead(block, 0, 1)),
              LIMIT);
      return false;
    } catch (FsException e) {
      return e.errno() == Errno.ENOENT;
    }
  }

  /** Has all servers sum up their states at one entry. */
  void mark() {
    ByteBuffer _ = ask(MessageKind.VERIFY, VerifyCodec.QUESTION.encode(new VerifyQuestion.Mark()));
  }

  JobProgress poll(StoreRequest.Numbered request) {
    return MaintenanceCodec.PROGRESS.decode(
        askSocket(leader(), MessageKind.STORE_ADMIN, StoreRequestCodec.REQUEST.encode(request)));
  }

  /** Repeats a command until it succeeds. */
  void achieve(StoreRequest request) {
    AtomicLong id = new AtomicLong(Scheduler.current().random().nextLong());
    Cluster.awaitNone(
        () -> {
          JobProgress progress = poll(new StoreRequest.Numbered(id.get(), request));
          if (!progress.lostFiles().isEmpty()) {
            throw new Violation(Violation.Invariant.DURABILITY, "objects are lost: " + progress);
          }
          id.addAndGet(progress.state() == JobProgress.State.FAILED ? 1 : 0);
          return progress.state() == JobProgress.State.DONE
              ? null
              : request + ": " + progress.detail();
        });
  }

  JobProgress poll(JobRequest job) {
    return MaintenanceCodec.PROGRESS.decode(
        askSocket(leader(), MessageKind.MAINTAIN, MaintenanceCodec.JOB_REQUEST.encode(job)));
  }

  JobProgress change(SimulatedServer server, DiskRequest request) {
    return MaintenanceCodec.PROGRESS.decode(
        askSocket(
            server.address, MessageKind.DISK_ADMIN, MaintenanceCodec.DISK_REQUEST.encode(request)));
  }

  void change(ServerRequest request) {
    ByteBuffer _ =
        askSocket(leader(), MessageKind.SERVER_ADMIN, ServerRequestCodec.REQUEST.encode(request));
  }

  /** Begins or continues an eviction. */
  void evict(SessionId session) {
    ByteBuffer _ = askSocket(leader(), MessageKind.EVICT, InspectCodec.EVICTION.encode(session));
  }

  /** Runs a job until it has ended, through any changes of the leader. */
  JobProgress complete(Operation operation, long target) {
    var job =
        new JobRequest(operation, Scheduler.current().random().nextLong(1, Long.MAX_VALUE), target);
    AtomicReference<@Nullable JobProgress> last = new AtomicReference<>();
    Cluster.awaitNone(
        () -> {
          JobProgress progress = poll(job);
          last.set(progress);

          return progress.state() == JobProgress.State.RUNNING
              ? operation + ": " + progress.detail()
              : null;
        });
    RunLog.note(() -> operation + " has ended: " + last.get());
    return Objects.requireNonNull(last.get());
  }

  /**
   * Makes an empty data directory a member, as {@code distfs-server join} does, and starts it. On
   * its machine nothing else may run.
   */
  void join(SimulatedServer server, @Nullable ServerId replaces) {
    UUID folder = Scheduler.current().randomUuid();
    var key = new KeyId(ByteString.wrap(Patterns.of(folder.hashCode() & 0x7FFF_FFFE, 32)));
    UUID diskOwner = new DiskSetup(server.data, server.diskPaths).labelledOwner();
    var wish =
        new ServerWish(
            folder,
            null,
            server.address,
            server.address,
            Level.HIGHEST,
            replaces,
            false,
            diskOwner);
    var introduction = new Introduction(Introduction.Log.NONE, folder, Level.HIGHEST, "", false);
    RequestHandler joining =
        (_, responder) -> responder.fail(Errno.EHOSTDOWN, server + " is still joining");
    Map<MessageKind, RequestHandler> handlers =
        Stream.of(MessageKind.values()).collect(Collectors.toMap(kind -> kind, _ -> joining));
    Listener _ =
        cluster.network.listen(
            server.address,
            server.newProcess(),
            new Reception(Identity.tool(), _ -> introduction, handlers));
    ByteBuffer request =
        AdminCodec.REQUEST.encode(new AdminRequest.AddServer(key, server.host.name, wish));
    EnrolReply reply =
        Cluster.await(
            () ->
                ((AdminAnswer.Enrolled)
                        AdminCodec.ANSWER.decode(askSocket(leader(), MessageKind.ADMIN, request)))
                    .reply(),
            "the join");
    server.kill();
    EnrolReply.Place place = Objects.requireNonNull(reply.place());
    try (JoiningFolder claimed = JoiningFolder.claim(server.data, _ -> {})) {
      Neighbours.write(claimed.layout().neighbours(), reply.servers());
      Predecessor.write(claimed.layout(), place.predecessor());
      claimed.become(place.number(), folder, server.address, place.born(), place.level());
    }
    server.id = place.number();
    server.start();
  }
}
