package io.distfs.server.space;

import io.distfs.rules.query.LimitReader;
import io.distfs.rules.query.NamespaceReader;
import io.distfs.rules.query.Space;
import io.distfs.rules.query.SpaceNeed;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides on the leader whether a write has space: for blocks, for a reservation, for metadata, and
 * for write-behind. It goes by the servers' reports, less what it has promised since. Thread-safe.
 */
public final class SpaceAdmission {
  private static final Space UNKNOWN = new Space(0, 0);

  private final Supplier<MetaStore.Snapshot> store;
  private final Supplier<ClusterMap> map;
  private final ReportBoard board;
  private final LongUnaryOperator writers;
  private final Supplier<Timestamp> clock;
  private final LongSupplier nanoClock;
  private final SpacePromises promises = new SpacePromises();
  private final MetadataRoom room = new MetadataRoom();
  private volatile BooleanSupplier isCompacting = () -> false;
  private volatile LongPredicate makesRoom = _ -> false;

  /**
   * What the decisions depend on.
   *
   * @param writers how many of a given number of open sessions may write
   */
  public record Parts(
      Supplier<MetaStore.Snapshot> store,
      Supplier<ClusterMap> map,
      ReportBoard board,
      LongUnaryOperator writers,
      Supplier<Timestamp> clock,
      LongSupplier nanoClock) {}

  /** With nothing promised. */
  public SpaceAdmission(Parts parts) {
    this.store = parts.store();
    this.map = parts.map();
    this.board = parts.board();
    this.writers = parts.writers();
    this.clock = parts.clock();
    this.nanoClock = parts.nanoClock();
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

  /** Whether the metadata must not grow, because its disks are nearly full. */
  public boolean isMetadataScarce() {
    return room.isScarce();
  }

  /** This server has become the leader: what it knew in an earlier term is stale. */
  public void restart() {
    promises.clear();
    room.restart();
  }

  /**
   * Decides from the last reports whether metadata may grow; several times a second.
   *
   * @return a server that should lead because this one's disk is full, or null
   */
  public @Nullable ServerId checkMetadataSpace(ServerId self) {
    return room.look(map.get(), board, self);
  }

  /**
   * What goes into the log for a mutation: itself, a reservation with the spare space, {@code
   * NoRoom} for ENOSPC, or {@code NotYet} for EAGAIN.
   */
  public Mutation admit(Mutation mutation) {
    if (room.isScarce() && Footprint.of(mutation).cost().grows()) {
      return new Mutation.NoRoom();
    }
    return switch (mutation) {
      case Mutation.Allocate allocate -> withSpare(allocate);
      case Mutation.Redo redo -> withSpare(redo);
      default -> mutation;
    };
  }

  private Mutation withSpare(Mutation.Redo redo) {
    List<Mutation.Redo.Step> steps = new ArrayList<>();
    for (Mutation.Redo.Step step : redo.steps()) {
      Mutation change =
          step.mutation() instanceof Mutation.Allocate wish ? withSpare(wish) : step.mutation();
      if (change instanceof Mutation.NotYet) {
        return change;
      }
      steps.add(new Mutation.Redo.Step(step.time(), change, step.unchanged()));
    }
    return new Mutation.Redo(steps);
  }

  /** Reservations are judged in the log against the space its leader knew of. */
  private Mutation withSpare(Mutation.Allocate allocate) {
    if ((allocate.mode() & Mutation.Allocate.PUNCH_HOLE) != 0) {
      return allocate;
    }
    Space space;
    long reserved;
    try (MetaStore.Snapshot snapshot = store.get()) {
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
    if (SnapshotIds.isVirtual(allocate.inode())
        || allocate.offset() < 0
        || allocate.length() < 1
        || allocate.length() > Long.MAX_VALUE - allocate.offset()) {
      return false; // the state machine refuses it
    }
    var range = new ByteRange(allocate.offset(), allocate.length());
    try (MetaStore.Snapshot snapshot = store.get()) {
      return new NamespaceReader(snapshot)
                  .answer(new Query.RoomFor(allocate.inode(), List.of(range)), space)
              instanceof Answer.Room room
          && room.newBytes() > room.spareBytes()
          && new LimitReader(snapshot)
              .mayGrow(allocate.inode(), room.newBytes(), clock.get().seconds())
          && makesRoom.test(room.newBytes() - room.spareBytes());
    }
  }

  /**
   * Responds to a writer that is about to upload blocks, and promises it the space if they fit.
   *
   * @throws FsException EAGAIN while the space is being freed, or is promised to other writes
   */
  public Answer roomFor(Query.RoomFor query, MetaStore.Snapshot snapshot) {
    Space space = knownSpace(snapshot);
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

  /** The space of the servers that have reported so far, as {@code df} shows it. */
  public Space reportedSpace(MetaStore.Snapshot snapshot) {
    return board.space(new StateFacts(snapshot).clusterMap().replicas());
  }

  /**
   * As {@link #reportedSpace}, to judge by: none until the servers have told a new leader of
   * theirs.
   */
  public Space knownSpace(MetaStore.Snapshot snapshot) {
    return board.isComplete(map.get()) ? reportedSpace(snapshot) : UNKNOWN;
  }

  /** Whether there is space for all that mounts could acknowledge before they commit it. */
  public boolean allowsWriteBehind(MetaStore.Snapshot snapshot) {
    return isAmple(reportedSpace(snapshot), new StateFacts(snapshot));
  }

  /** Whether so little is known to be free that mounts no longer write behind. */
  public boolean isShort(MetaStore.Snapshot snapshot) {
    Space space = board.provenSpace(map.get());
    return space.totalBytes() > 0 && !isAmple(space, new StateFacts(snapshot));
  }

  /** The same, by the current state. */
  public boolean isShort() {
    try (MetaStore.Snapshot snapshot = store.get()) {
      return isShort(snapshot);
    }
  }

  /** Whether there is space for all that the sessions that may write could have dirty. */
  private boolean isAmple(Space space, StateFacts facts) {
    return room.isAmple(space, writers.applyAsLong(facts.sessionCount()));
  }
}
