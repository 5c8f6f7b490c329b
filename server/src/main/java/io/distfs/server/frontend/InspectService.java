package io.distfs.server.frontend;

import io.distfs.rules.query.LockReader;
import io.distfs.rules.query.PathReader;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.DelegationRow;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.SessionIdentity;
import io.distfs.rules.row.SessionTerm;
import io.distfs.server.lease.DelegationRecalls;
import io.distfs.server.lease.LeaseInspection;
import io.distfs.server.lease.LeaseManager;
import io.distfs.server.lock.LockService;
import io.distfs.server.metadata.MetadataContext;
import io.distfs.server.metadata.ReadGate;
import io.distfs.server.session.SessionService;
import io.distfs.server.session.SessionWatch;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.inspect.Holder;
import io.distfs.shared.inspect.InspectCodec;
import io.distfs.shared.inspect.InspectRequest;
import io.distfs.shared.inspect.InspectRequest.Detail;
import io.distfs.shared.inspect.MountReport;
import io.distfs.shared.inspect.SessionInfo;
import io.distfs.shared.inspect.Traffic;
import io.distfs.shared.key.ScopedKey;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.route.Call;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows sessions, locks and leases to administrators, takes the mounts' reports, and evicts
 * sessions. It recalls no lease, so it responds while a mount hangs. Thread-safe; handlers never
 * block.
 */
public final class InspectService {
  private static final Logger LOG = LoggerFactory.getLogger(InspectService.class);
  private static final int PAGE_SESSIONS = 128;

  /** How long a keep-alive may be overdue: a failover takes less. */
  private static final long OVERDUE_MILLIS_MAX = 8_000;

  private final MetadataContext context;
  private final LockService locks;
  private final SessionWatch watch;
  private final SessionService sessions;
  private final LeaseInspection leases;
  private final DelegationRecalls delegations;
  private final ReadGate gate;
  private final MountReports reports = new MountReports();

  public InspectService(
      MetadataContext context,
      SessionService sessions,
      SessionWatch watch,
      LeaseManager manager,
      LockService locks) {
    this.context = context;
    this.locks = locks;
    this.delegations = manager.delegations();
    this.watch = watch;
    this.sessions = sessions;
    this.leases = manager.inspection();
    this.gate = context.newQueryGate();
  }

  /** Exports what the mounts report. */
  public void exportTo(Metrics metrics) {
    reports.exportTo(metrics);
  }

  /** {@code INSPECT}. */
  public void inspect(InspectRequest asked, Call<ByteBuffer> call) {
    gate.enter((snapshot, _) -> call.reply(respond(asked, snapshot)), call.responder());
  }

  private ByteBuffer respond(InspectRequest request, MetaStore.Snapshot snapshot) {
    FileInspection files = new FileInspection(snapshot, locks);
    return switch (request) {
      case InspectRequest.Sessions page -> InspectCodec.SESSIONS.encode(sessions(snapshot, page));
      case InspectRequest.LockedFiles page ->
          InspectCodec.LOCKS.encode(files.lockedFiles(page.after()));
      case InspectRequest.OneFile file -> InspectCodec.FILE.encode(files.file(file, leases));
      case InspectRequest.RecallDelegation recall -> {
        Optional.ofNullable(DelegationRow.of(snapshot, recall.inode()))
            .ifPresent(delegations::recall);
        yield ByteBuffer.allocate(0);
      }
    };
  }

  private List<SessionInfo> sessions(MetaStore.Snapshot snapshot, InspectRequest.Sessions request) {
    StateFacts facts = new StateFacts(snapshot);
    Map<SessionId, Long> late = leases.late();
    Map<SessionId, Timestamp> stale = facts.staleSessions();
    SessionTerm term = facts.sessionTerm();
    long timeoutMillis =
        term == null ? context.session().toMillis() : term.kept(context.clock().get());
    // A client without leases sends a keep-alive every tenth of the timeout.
    long unresponsiveMillis = timeoutMillis / 10 + OVERDUE_MILLIS_MAX;
    List<SessionInfo> page = new ArrayList<>();
    for (SessionIdentity identity : facts.sessions()) {
      SessionId id = identity.session();
      if (id.compareTo(request.after()) > 0 && page.size() < PAGE_SESSIONS) {
        long silentMillis = silentMillis(id, stale.get(id));
        boolean isLate = silentMillis >= unresponsiveMillis || late.containsKey(id);
        MountReports.Entry entry = reports.of(id);
        ScopedKey scoped = request.detail() == Detail.BASIC ? null : identity.scoped();
        page.add(
            new SessionInfo(
                new Holder(id, identity.client()),
                state(id, isLate),
                silentMillis,
                LockReader.countOf(snapshot, id),
                entry == null ? null : entry.report(),
                entry == null ? Traffic.NONE : entry.perSecond(now()),
                scoped == null ? null : PathReader.describe(snapshot, scoped.scope())));
      }
    }
    return request.detail() == Detail.WRITE_MODES
        ? page
        : page.stream().map(session -> session.withMode(null)).toList();
  }

  /** A stale session may have fallen silent long before this server became the leader. */
  private long silentMillis(SessionId session, @Nullable Timestamp staleSince) {
    long millis = TimeUnit.NANOSECONDS.toMillis(watch.silentNanos(session, now()));
    if (staleSince == null || !watch.isStale(session)) {
      return millis;
    }
    return Math.max(
        millis, TimeUnit.SECONDS.toMillis(context.clock().get().seconds() - staleSince.seconds()));
  }

  private SessionInfo.State state(SessionId session, boolean isLate) {
    if (watch.evicted().contains(session)) {
      return SessionInfo.State.EVICTING;
    }
    if (watch.isStale(session)) {
      return SessionInfo.State.STALE;
    }
    return isLate ? SessionInfo.State.UNRESPONSIVE : SessionInfo.State.ACTIVE;
  }

  /** {@code MOUNT_REPORT}: responds with the late session whose lease the mount is waiting for. */
  public void report(MountReport report, Call<Optional<Holder>> call) {
    sessions.requireOwner(call.request(), report.session());
    if (!context.raft().isLeader()) {
      call.redirect(context.raft().leader());
      return;
    }
    gate.bypass(
        (snapshot, _) -> {
          find(snapshot, report.session()).ifPresent(mount -> reports.put(mount, report, now()));
          SessionId blocker = leases.blockerOf(report.session());
          Optional<Holder> holder = blocker == null ? Optional.empty() : find(snapshot, blocker);
          call.reply(holder);
        },
        call.responder());
  }

  /**
   * {@code EVICT}: responds with the session while it or its tombstone exists. Ending it at once
   * would free leases and locks that a live mount still trusts, so its keep-alives are refused
   * until it times out. The caller repeats the request, which also informs a new leader.
   */
  public void evict(SessionId session, Call<Optional<Holder>> call) {
    gate.enter(
        (snapshot, _) -> {
          Optional<Holder> holder =
              new StateFacts(snapshot).hasTombstone(session)
                  ? Optional.of(new Holder(session, ByteString.of("an ended mount")))
                  : find(snapshot, session);
          if (holder.isPresent() && watch.evict(session)) {
            LOG.info("evicting {} at an administrator's request", holder.get());
          }
          call.reply(holder);
        },
        call.responder());
  }

  /** Drops the reports of ended sessions, and all of them on a follower. */
  public void tick() {
    try (MetaStore.Snapshot snapshot = context.state().snapshot()) {
      StateFacts facts = new StateFacts(snapshot);
      reports.retain(session -> context.raft().isLeader() && facts.hasSession(session));
    }
  }

  private static Optional<Holder> find(MetaStore.Snapshot snapshot, SessionId session) {
    return Optional.ofNullable(new StateFacts(snapshot).session(session))
        .map(identity -> new Holder(session, identity.client()));
  }

  private long now() {
    return context.nanoClock().getAsLong();
  }
}
