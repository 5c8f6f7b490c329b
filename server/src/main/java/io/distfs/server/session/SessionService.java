package io.distfs.server.session;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.SessionState;
import io.distfs.rules.row.SessionTerm;
import io.distfs.server.access.ScopeChecks;
import io.distfs.server.metadata.MetadataContext;
import io.distfs.server.metadata.Read;
import io.distfs.server.metadata.ReadGate;
import io.distfs.server.upgrade.LocalClients;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.route.Call;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.Responder;
import java.util.function.LongSupplier;

/**
 * Serves keep-alives on the leader, and admits the requests of sessions. Thread-safe; never blocks.
 */
public final class SessionService {
  /** A barrier costs a request to each follower. With more sessions, their keep-alives share it. */
  private static final int SHARING_SESSIONS_MIN = 10;

  private static final long BARRIER_SPACING_NANOS = 100_000_000L;

  private final SessionWatch watch;
  private final ReadOnlySessions readOnly;
  private final SessionOwners owners;
  private final OrphanPositions positions;
  private final ScopeChecks scopes;
  private final LocalClients localClients;
  private final ReadGate keepAlives;
  private final LongSupplier nanoClock;
  private final int sessionMillis;

  /** A service over these parts, which stay the caller's. */
  public SessionService(
      MetadataContext context,
      SessionWatch watch,
      ReadOnlySessions readOnly,
      OrphanPositions positions,
      ScopeChecks scopes,
      LocalClients localClients) {
    this.localClients = localClients;
    this.scopes = scopes;
    this.positions = positions;
    this.watch = watch;
    this.readOnly = readOnly;
    this.owners = new SessionOwners(context);
    this.keepAlives = context.newKeepAliveGate();
    this.nanoClock = context.nanoClock();
    this.sessionMillis = Math.toIntExact(context.session().toMillis());
  }

  /**
   * {@code KEEP_ALIVE}: behind a read barrier, so that a leader that was cut off, and whose
   * successor may be giving the session up, does not say that all is well.
   */
  public void keepAlive(KeepAlive message, Call<KeepAlive.Reply> call) {
    SessionId session = message.session();
    requireOwner(call.request(), session);
    enterKeepAlive(
        session,
        (snapshot, _) -> call.reply(renew(call.request(), message, snapshot)),
        call.responder());
  }

  /**
   * Restarts a session's timeout, behind a read barrier.
   *
   * @throws FsException ESTALE if it is over, EAGAIN if it is being given up
   */
  public KeepAlive.Reply renew(Request request, KeepAlive message, MetaStore.Snapshot snapshot) {
    return scopes.narrow(
        request, message.session(), renew(message, new StateFacts(snapshot)), snapshot);
  }

  private KeepAlive.Reply renew(KeepAlive message, StateFacts facts) {
    SessionId session = message.session();
    SessionState row = facts.sessionState(session);
    if (row == null) {
      throw new FsException(Errno.ESTALE, "session " + session + " has ended or expired");
    }
    if (!watch.heard(session, nanoClock.getAsLong())) {
      throw new FsException(Errno.EAGAIN, "session " + session + " is being expired");
    }
    int sessions = Math.toIntExact(facts.sessionCount());
    keepAlives.setSpacing(sessions > SHARING_SESSIONS_MIN ? BARRIER_SPACING_NANOS : 0);
    SessionTerm agreed = facts.sessionTerm();
    boolean hasPosition = message.orphanPosition() != KeepAlive.NO_POSITION;
    return new KeepAlive.Reply(
        facts.orphanSequence(),
        facts.clusterMap().epoch(),
        agreed == null ? sessionMillis : Math.toIntExact(agreed.millis()),
        hasPosition ? sessions : 0,
        hasPosition ? positions.exchange(row, message.orphanPosition(), facts) : null);
  }

  /** As {@link #afterBarrier}. The keep-alive counts at once: a busy leader may drop the read. */
  public void enterKeepAlive(SessionId session, Read read, Responder responder) {
    watch.heardIfKnown(session, nanoClock.getAsLong());
    keepAlives.enter(read, responder);
  }

  /** Runs a read behind the read barrier of keep-alives, where queries cannot delay it. */
  public void afterBarrier(Read read, Responder responder) {
    keepAlives.enter(read, responder);
  }

  /** ESTALE unless the request's key may use the session; see {@link SessionOwners}. */
  public void requireOwner(Request request, SessionId session) {
    owners.require(request, session);
    localClients.heard(session, request);
  }

  /** The same, for every session that a command acts for. */
  public void requireOwner(Request request, Command command) {
    owners.require(request, command);
    localClients.heard(command.session(), request);
  }

  /** Whether a session is being evicted. Its mount must not escape that by adopting it. */
  public boolean isEvicting(SessionId session) {
    return watch.evicted().contains(session);
  }

  /** Counts a command as a keep-alive of its session. */
  public void noteCommand(Command command, long nowNanos) {
    if (!(command.mutation() instanceof Mutation.OpenSession)) {
      watch.heardIfKnown(command.session(), nowNanos);
    }
  }

  /** Counts the opening of a read-only session until its response. ENFILE, EAGAIN. */
  public Responder admit(Request request, Mutation logged, Responder responder, long nowNanos) {
    return request.isReadOnly() && logged instanceof Mutation.OpenBoundSession open
        ? new ObservedResponder(responder, readOnly.admit(open.key(), nowNanos))
        : responder;
  }
}
