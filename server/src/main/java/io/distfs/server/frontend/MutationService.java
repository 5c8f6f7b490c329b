package io.distfs.server.frontend;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.access.ScopeChecks;
import io.distfs.server.lease.ChangeGate;
import io.distfs.server.lock.LockAdmission;
import io.distfs.server.metadata.AdmittedCommand;
import io.distfs.server.metadata.CollectionPace;
import io.distfs.server.metadata.MetadataContext;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.ReadOnlyGuard;
import io.distfs.server.session.SessionService;
import io.distfs.server.space.SpaceAdmission;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.route.Call;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.wire.CommandCodec;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;

/**
 * Admits the mutations of clients on the leader, and passes them to the {@link ChangeGate}.
 * Thread-safe; handlers never block.
 */
public final class MutationService {
  private final MetadataState state;
  private final LongSupplier nanoClock;
  private final SessionService sessions;
  private final SpaceAdmission space;
  private final LockAdmission locks;
  private final CollectionPace collectionPace;
  private final ChangeGate gate;
  private final ScopeChecks scopes;

  /** What a mutation passes on its way into the log. */
  public record Parts(
      SessionService sessions,
      SpaceAdmission space,
      LockAdmission locks,
      CollectionPace collectionPace,
      ChangeGate gate,
      ScopeChecks scopes) {}

  /** A service over these parts, which stay the caller's. */
  public MutationService(MetadataContext context, Parts parts) {
    this.state = context.state();
    this.nanoClock = context.nanoClock();
    this.sessions = parts.sessions();
    this.space = parts.space();
    this.locks = parts.locks();
    this.collectionPace = parts.collectionPace();
    this.gate = parts.gate();
    this.scopes = parts.scopes();
  }

  /** {@code MUTATE}: into the log, in its session's order. */
  public void mutate(Command command, Call<Outcome> call) {
    mutate(command, call, false);
  }

  /**
   * As {@link #mutate(Command, Call)}.
   *
   * @param leased whether the session takes leases with the outcome
   */
  void mutate(Command command, Call<?> call, boolean leased) {
    Request request = call.request();
    ByteBuffer bytes = request.header().slice();
    MutationGuard.requireFromClient(command);
    sessions.requireOwner(request, command);
    Mutation logged = asLogged(command, request);
    MutationGuard.requireLevel(logged, state.level());
    if (!logged.equals(command.mutation())) {
      bytes = CommandCodec.encode(with(command, logged));
    }
    long now = nanoClock.getAsLong();
    sessions.noteCommand(command, now);
    if (logged instanceof Mutation.SetLock set) {
      locks.endStaleHolders(command.session(), set);
    }
    collectionPace.heard(command.mutation(), now);
    Responder responder = sessions.admit(request, logged, call.responder(), now);
    gate.enter(
        new AdmittedCommand(command, logged, bytes, scopes.response(request, logged)),
        responder,
        leased,
        now);
  }

  /**
   * What goes into the log: with what only the leader knows, or a refusal in place of the mutation.
   * Refused before the log, it would leave a gap that its session's next ones cannot pass.
   */
  private Mutation asLogged(Command command, Request request) {
    Mutation permitted =
        request.isReadOnly()
            ? ReadOnlyGuard.asLogged(command.mutation(), space::isShort)
            : command.mutation();
    if (permitted instanceof Mutation.ReadOnly || permitted instanceof Mutation.Denied) {
      scopes.denials().count(request.kind());
    }
    Mutation mutation = space.admit(scopes.admit(request, command, permitted));
    KeyId key = request.key();
    return switch (mutation) {
      case Mutation.OpenSession open when key != null -> new Mutation.OpenBoundSession(open, key);
      case Mutation.SetLock set when key != null && request.isReadOnly() ->
          locks.withinLimits(command.session(), key, set);
      case Mutation.GrantInodes grant -> withinGrants(command.session(), grant);

      case Mutation.AdoptSession adopt when sessions.isEvicting(adopt.ended()) ->
          Mutation.Denied.of(Errno.ESTALE, adopt);
      default -> mutation;
    };
  }

  private Mutation withinGrants(SessionId session, Mutation.GrantInodes grant) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      boolean all = new StateFacts(snapshot).hasAllInodeGrants(session);
      return new Mutation.GrantInodes(grant.count(), all);
    }
  }

  private static Command with(Command command, Mutation mutation) {
    return mutation instanceof Mutation.OpenBoundSession
        ? Command.system(mutation)
        : new Command(command.session(), command.sequence(), command.lowestOpen(), mutation);
  }
}
