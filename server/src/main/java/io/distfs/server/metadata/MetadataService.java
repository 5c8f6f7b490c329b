package io.distfs.server.metadata;

import io.distfs.rules.query.LimitReader;
import io.distfs.rules.query.LockReader;
import io.distfs.rules.query.NamespaceReader;
import io.distfs.rules.query.Space;
import io.distfs.rules.query.SpaceNeed;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.DelegationRow;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.SessionTerm;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.cluster.SpacePromises;
import io.distfs.server.lease.Told;
import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.HeldLock;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.LeasedQuery;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.QueryFootprint;
import io.distfs.shared.route.Call;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.wire.CommandCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers clients for the metadata, if this server leads: mutations through the {@link Batcher},
 * reads through the {@link ReadGate}. Thread-safe; handlers never block.
 */
public final class MetadataService {
  /** For queries that do not ask for it. */
  private static final Space NO_SPACE = new Space(0, 0);

  private final MetadataState state;
  private final Batcher batcher;
  private final ReadGate gate;
  private final ReadGate keepAlives;
  private final LeaseDesk leases;
  private final SessionWatch watch;
  private final SessionOwners owners;
  private final ReadOnlySessions readOnly;
  private final SessionExpiry expiry;
  private final CollectionPace collectionPace;
  private final ReportBoard board;
  private final SpacePromises promises = new SpacePromises();
  private final Supplier<Timestamp> clock;
  private final LongSupplier nanoClock;
  private final int sessionMillis;
  private final MetadataRoom room = new MetadataRoom();
  private volatile BooleanSupplier isCompacting = () -> false;
  private volatile LongPredicate makesRoom = _ -> false;

  /**
   * What the service works with.
   *
   * @param readers bounded pool of platform threads for reads of the store
   * @param keepAlives another one: behind many reads, sessions would be taken for silent
   * @param session how long a silent session is kept, until the servers have agreed on it
   */
  public record Parts(
      RaftEngine raft,
      MetadataState state,
      ReportBoard board,
      Executor readers,
      Executor keepAlives,
      Supplier<Timestamp> clock,
      LongSupplier nanoClock,
      Duration session) {}

  /** A service over these parts, which stay the caller's. */
  public MetadataService(Parts parts) {
    this.state = parts.state();
    this.batcher = new Batcher(parts.raft(), parts.clock(), parts.nanoClock());
    this.gate = new ReadGate(parts.raft(), state::snapshot, parts.readers(), parts.nanoClock());
    this.keepAlives =
        new ReadGate(parts.raft(), state::snapshot, parts.keepAlives(), parts.nanoClock());
    this.watch = new SessionWatch();
    this.owners = new SessionOwners(parts);
    this.readOnly = new ReadOnlySessions(state::snapshot, parts.nanoClock().getAsLong());
    this.leases = new LeaseDesk(parts, batcher, watch);
    this.expiry =
        new SessionExpiry(
            parts, watch, leases.leases(), new SystemCommands(batcher, leases), readOnly);
    this.collectionPace = new CollectionPace(parts.nanoClock().getAsLong());
    this.board = parts.board();
    this.clock = parts.clock();
    this.nanoClock = parts.nanoClock();
    this.sessionMillis = Math.toIntExact(parts.session().toMillis());
    state.onApplied(expiry::applied);
    state.onLeadership(
        new Leadership() {
          @Override
          public void began(long term) {
            leases.began(term);
            expiry.restart();
            board.restart();
            promises.clear();
            room.restart();
          }

          @Override
          public void ended() {
            leases.ended(); // first: what it let in must not stay in the queue for a later term
            batcher.redirectQueued();
          }
        });
  }

  /** While the condition holds, an overwrite without space is told to wait instead of ENOSPC. */
  public void holdOverwritesWhile(BooleanSupplier compacting) {
    isCompacting = compacting;
  }

  /**
   * Sets who is asked for missing bytes before a write gets ENOSPC. While it says that it frees
   * them, the write is told to wait. It must not block.
   */
  public void makeRoomBy(LongPredicate freer) {
    makesRoom = freer;
  }

  Batcher batcher() {
    return batcher;
  }

  LeaseDesk leases() {
    return leases;
  }

  ReadGate keepAlives() {
    return keepAlives;
  }

  SessionOwners owners() {
    return owners;
  }

  SessionWatch watch() {
    return watch;
  }

  SessionExpiry expiry() {
    return expiry;
  }

  CollectionPace collectionPace() {
    return collectionPace;
  }

  MetadataRoom room() {
    return room;
  }

  /** {@code MUTATE}: into the log, in the order of arrival. */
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
    owners.require(request, command);
    Mutation logged = asLogged(command, request);
    MutationGuard.requireLevel(logged, state.level());
    if (!logged.equals(command.mutation())) {
      bytes = CommandCodec.encode(with(command, logged));
    }
    long now = nanoClock.getAsLong();
    if (!(command.mutation() instanceof Mutation.OpenSession)) {
      watch.heardIfKnown(command.session(), now);
    }
    if (logged instanceof Mutation.SetLock set) {
      boolean _ = expiry.endLockHolders(command.session(), set.inode(), set.lock());
    }
    collectionPace.heard(command.mutation(), now);
    Arrival.Parts parts = new Arrival.Parts(command, logged, bytes);
    Responder responder = admitted(request, logged, call.responder(), now);
    leases.gate().enter(new Arrival(parts, responder, leased, leases.gate(), now));
  }

  /** Counts the opening of a read-only session until its response. ENFILE, EAGAIN. */
  private Responder admitted(Request request, Mutation logged, Responder responder, long nowNanos) {
    return request.isReadOnly() && logged instanceof Mutation.OpenBoundSession open
        ? new ObservedResponder(responder, readOnly.admit(open.key(), nowNanos))
        : responder;
  }

  /**
   * What goes into the log: with what only the leader knows, or a refusal in place of the mutation.
   * Refused before the log, it would leave a gap that its session's next ones cannot pass.
   */
  private Mutation asLogged(Command command, Request request) {
    Mutation mutation =
        request.isReadOnly()
            ? ReadOnlyGuard.asLogged(command.mutation(), this::isSpaceShort)
            : command.mutation();
    KeyId key = request.key();
    if (room.isScarce() && Footprint.of(mutation).cost().grows()) {
      return new Mutation.NoRoom();
    }
    return switch (mutation) {
      case Mutation.Allocate allocate -> withSpare(allocate);
      case Mutation.OpenSession open
          when key != null && state.level() >= FeatureLevel.READ_ONLY_KEYS ->
          new Mutation.OpenBoundSession(open, key);
      case Mutation.SetLock set when key != null && request.isReadOnly() ->
          withinLockLimits(command.session(), key, set);
      case Mutation.GrantInodes grant -> withinGrants(command.session(), grant);
      // A mount does not know the level, and would take EOPNOTSUPP for the end of its leases.
      case Mutation.Delegation _ when state.level() < FeatureLevel.LOCK_DELEGATION ->
          new Mutation.NotYet();
      default -> mutation;
    };
  }

  /** Reservations are judged in the log against the space its leader knew of. */
  private Mutation withSpare(Mutation.Allocate allocate) {
    if ((allocate.mode() & Mutation.Allocate.PUNCH_HOLE) != 0) {
      return allocate;
    }
    Space space;
    long reserved;
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      space = knownSpace(snapshot);
      reserved = new StateFacts(snapshot).reservedBytes();
    }
    long spare = space.spareBytes();
    long left = spare - promises.openBytes(board.reportedNanos());
    long wanted = reserved + Math.min(allocate.length(), Long.MAX_VALUE - reserved);
    boolean beingTaken = wanted > left && wanted <= spare;
    boolean beingFreed = wanted > spare && isFreeing(allocate, space);
    return space.totalBytes() == 0 || beingTaken || beingFreed
        ? new Mutation.NotYet()
        : allocate.withSpare(spare);
  }

  private boolean isFreeing(Mutation.Allocate allocate, Space space) {
    if (allocate.offset() < 0
        || allocate.length() < 1
        || allocate.length() > Long.MAX_VALUE - allocate.offset()) {
      return false; // the state machine refuses it
    }
    var range = new ByteRange(allocate.offset(), allocate.length());
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      return new NamespaceReader(snapshot)
                  .answer(new Query.RoomFor(allocate.inode(), List.of(range)), space)
              instanceof Answer.Room room
          && room.newBytes() > room.spareBytes()
          && new LimitReader(snapshot)
              .mayGrow(allocate.inode(), room.newBytes(), clock.get().seconds())
          && makesRoom.test(room.newBytes() - room.spareBytes());
    }
  }

  private Mutation withinLockLimits(SessionId session, KeyId key, Mutation.SetLock set) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      List<HeldLock> held = LockReader.held(snapshot, set.inode());
      return ReadOnlyGuard.admits(session, set.lock(), held, readOnly.admitsLock(key))
          ? set
          : new Mutation.NoRoom();
    }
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

  /** {@code QUERY}: from a snapshot taken after a read barrier. */
  public void query(Query query, Call<Answer> call) {
    ReadOnlyGuard.check(call.request(), query);
    // Nobody: who asks so is not known.
    ask(
        new LeasedQuery(SessionId.SYSTEM, Generation.NONE, query),
        call.responder(),
        (answer, _) -> call.reply(answer));
  }

  /** Sends the response to a query. */
  interface Replier {
    void reply(Answer answer, Told told);
  }

  /**
   * Answers with all that any session had changed when it was asked.
   *
   * <p>What those tell may lead to other inodes, which they may have changed too: one step further
   * each round. What turns up after the last step has come there since, and to wait for it would
   * have no end beside a writer.
   */
  void ask(LeasedQuery asked, Responder responder, Replier replier) {
    boolean isBold = !asked.sureOf().equals(Generation.NONE);
    if (asked.query() instanceof Query.Prefetch && !asked.session().equals(SessionId.SYSTEM)) {
      // No round of recalls: an inode that may be dirty gets no lease, and is omitted for that.
      ask(asked, responder, replier, 0, isBold);
      return;
    }
    int steps =
        switch (asked.query()) {
          case Query.Lookup lookup -> lookup.names().size();
          case Query.ReadDirectory _,
              Query.ReadDirectories _,
              Query.GetListings _,
              Query.GetNames _ ->
              1;
          default -> 0;
        };
    ask(asked, responder, replier, steps + 1, isBold);
  }

  /**
   * One round.
   *
   * @param isBold whether to try without a read barrier, which takes longer than all else
   */
  private void ask(
      LeasedQuery asked, Responder responder, Replier replier, int rounds, boolean isBold) {
    ReadGate.Read read =
        (snapshot, to) -> {
          Answer answer = answer(asked.query(), snapshot);
          List<InodeId> inodes = List.copyOf(QueryFootprint.of(asked.query()).leasable(answer));
          Told told = new Told(asked.session(), inodes, new StateFacts(snapshot).appliedIndex());
          Query needed = withoutPrefetch(asked.query());
          if (needed != null && leases.hasLateWriter(told)) {
            // A prefetch is no reason to wait for an unresponsive mount, or to end its session.
            ask(
                new LeasedQuery(asked.session(), asked.sureOf(), needed),
                to,
                replier,
                rounds,
                isBold);
            return;
          }
          Runnable again = () -> ask(asked, to, replier, rounds - 1, false);
          var question = new QuestionLine.Question(told, to, again, nanoClock.getAsLong());
          if (rounds > 0 && leases.questions().hold(question)) {
            return;
          }
          if (isBold && !leases.leases().isCurrent(told, asked.sureOf(), gate.ledNanos())) {
            ask(asked, to, replier, rounds, false);
          } else {
            replier.reply(answer, told);
          }
        };
    if (isBold) {
      gate.bypass(read, responder);
    } else {
      gate.enter(read, responder);
    }
  }

  /** The part of a query that its sender needs; null if that is all of it. */
  private static @Nullable Query withoutPrefetch(Query query) {
    return query instanceof Query.Lookup lookup && lookup.pageEntries() > 0
        ? new Query.Lookup(lookup.base(), lookup.names(), 0)
        : null;
  }

  /** What a view of the state says. */
  private Answer answer(Query query, MetaStore.Snapshot snapshot) {
    if (query instanceof Query.FindLock find
        && leases.delegations().demand(find.session(), DelegationRow.of(snapshot, find.inode()))) {
      throw new FsException(Errno.EAGAIN, "the lock delegation is being recalled; try again");
    }
    if (query instanceof Query.FindLock find
        && expiry.endLockHolders(find.session(), find.inode(), find.lock())) {
      throw new FsException(Errno.EAGAIN, "the lock's stale holder is being ended; try again");
    }
    Space space =
        switch (query) {
          case Query.StatFilesystem _, Query.GetUsage _, Query.ListQuotas _ -> space(snapshot);
          case Query.RoomFor _ -> knownSpace(snapshot);
          default -> NO_SPACE;
        };
    return new NamespaceReader(snapshot).answer(query, space, need -> promised(need, space));
  }

  /** Tells no two writers of the same space, until the reports show what the first one took. */
  private Answer promised(SpaceNeed need, Space space) {
    if (!need.fits(space, 0)) {
      Answer answer = need.room(space);
      if (answer instanceof Answer.Refused && isCompacting.getAsBoolean()) {
        // Clients of every version retry this up to their deadline, but ENOSPC only for seconds.
        throw new FsException(Errno.EAGAIN, "compaction is freeing space; try again");
      }
      if (makesRoom.test(Math.max(1, need.bytes() - need.spareBytes(space)))) {
        throw new FsException(Errno.EAGAIN, "the trash is giving way; try again");
      }
      return answer;
    }
    long left = promises.take(need, space, board.reportedNanos(), nanoClock.getAsLong());
    if (left < 0) {
      throw new FsException(
          Errno.EAGAIN, "the remaining space is promised to writes in flight; try again");
    }
    return new Answer.Room(left, need.newBytes());
  }

  Space space(MetaStore.Snapshot snapshot) {
    return board.space(new StateFacts(snapshot).clusterMap().replicas());
  }

  /** Whether so little is known to be free that mounts no longer write behind. */
  boolean isSpaceShort(MetaStore.Snapshot snapshot) {
    Space space = board.provenSpace(state.clusterMap());
    return space.totalBytes() > 0 && !isAmple(space, new StateFacts(snapshot));
  }

  private boolean isSpaceShort() {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      return isSpaceShort(snapshot);
    }
  }

  /** Whether there is space for all that the sessions that may write could have dirty. */
  boolean isAmple(Space space, StateFacts facts) {
    return room.isAmple(space, readOnly.writersAmong(facts.sessionCount()));
  }

  /** As {@link #space}, to judge by: none until the servers have told a new leader of theirs. */
  Space knownSpace(MetaStore.Snapshot snapshot) {
    return board.isComplete(state.clusterMap()) ? space(snapshot) : NO_SPACE;
  }

  /**
   * {@code KEEP_ALIVE}: behind a read barrier, so that a leader that was cut off, and whose
   * successor may be giving the session up, does not say that all is well.
   */
  public void keepAlive(KeepAlive message, Call<KeepAlive.Reply> call) {
    SessionId session = message.session();
    owners.require(call.request(), session);
    keepAlives.enter(
        (snapshot, _) -> call.reply(kept(session, new StateFacts(snapshot))), call.responder());
  }

  /**
   * A session has shown a sign of life.
   *
   * @throws FsException ESTALE if it is over, EAGAIN if it is being given up
   */
  KeepAlive.Reply kept(SessionId session, StateFacts facts) {
    if (!facts.hasSession(session)) {
      throw new FsException(Errno.ESTALE, "session " + session + " has ended or expired");
    }
    if (!watch.heard(session, nanoClock.getAsLong())) {
      throw new FsException(Errno.EAGAIN, "session " + session + " is being expired");
    }
    SessionTerm agreed = facts.sessionTerm();
    return new KeepAlive.Reply(
        facts.orphanSequence(),
        facts.clusterMap().epoch(),
        agreed == null ? sessionMillis : Math.toIntExact(agreed.millis()));
  }
}
