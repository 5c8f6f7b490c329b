package io.distfs.client.behind;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.call.CompoundCall;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.journal.ReplayRecord;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.lease.Name;
import io.distfs.client.lease.WriteLeases;
import io.distfs.client.loss.LossLedger;
import io.distfs.client.meta.DirtyChange;
import io.distfs.client.meta.DirtyQueue;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.trace.CallTrace;
import io.distfs.rules.inode.Prediction;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.MutationKind;
import io.distfs.shared.message.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps all changes of this client in the order of their calls, whether these wait for the servers
 * or not: what a crash leaves is the filesystem as it was at one moment. Thread-safe.
 *
 * <pre>
 *   writes to one small file --> gather in its buffer --+ any other change comes
 *                                                       v
 *   a change that is certain, under write leases --> dirty queue --> servers
 *   any other change: behind all these, and waited for ----------------^
 * </pre>
 *
 * <p>A client that writes behind only until close queues content, and the changes of {@link
 * PendingOpens}. Its close(2) waits for those, and every other change is synchronous.
 */
public final class WriteBehind {
  private final MetadataClient metadata;
  private final WriteLeases leases;
  private final ClientClock clock;
  private final Settings settings;
  private final Owner owner;
  private final Pace pace;
  private final LossLedger ledger;
  private final PendingOpens opens;
  private final AtomicLong queuedBytes = new AtomicLong();
  private final Lock lock;

  @GuardedBy("lock")
  private @Nullable Gathering gathering;

  private volatile @Nullable DirtyQueue lastUsed;

  /**
   * What is written behind. With neither, every change but a write waits for the servers.
   *
   * @param all every change that can be predicted
   * @param untilClose at least those that a later close(2) waits for
   */
  public record Settings(boolean all, boolean untilClose) {}

  /** The rest of the client. */
  public interface Owner {
    /** Returns when nothing lies in a buffer for too long. ETIMEDOUT. */
    void awaitBuffers();

    /**
     * A change has its outcome; with an error it is lost. Releases its dirty marks. Must not block.
     */
    void ended(Foreseen change, Outcome outcome);

    /** In place of that, if the session has ended and the journal is replayed. */
    void leftToReplay(Foreseen change);
  }

  /** A file whose newest bytes come after all dirty changes, and before the next. */
  public interface Gathering {
    /** Has them leave their buffer. Does not block. */
    void flushSoon();
  }

  /** Nothing is dirty yet. */
  public WriteBehind(
      MetadataClient metadata,
      WriteLeases leases,
      ClientClock clock,
      Settings settings,
      Owner owner) {
    this.metadata = metadata;
    this.leases = leases;
    this.clock = clock;
    this.settings = settings;
    this.opens = new PendingOpens(leases);
    this.owner = owner;
    this.pace = new Pace(clock);
    this.ledger = new LossLedger(metadata.journal());
    this.lock = leases.lock();
  }

  /** What may be changed here alone. */
  public WriteLeases leases() {
    return leases;
  }

  /** How old what is dirty may get. */
  public Pace pace() {
    return pace;
  }

  /** Whether changes go ahead at all on this client. */
  public boolean isUsed() {
    return (settings.all() || settings.untilClose()) && leases.areRequired();
  }

  /** Whether close(2) and changes of names return before their commit too. */
  public boolean coversAll() {
    return settings.all() && leases.areRequired();
  }

  /** Whether they do now. */
  public boolean isOn() {
    return isUsed() && leases.haveRoom();
  }

  /** Whether what is dirty now is a {@linkplain WriteLeases#isBurst burst}. */
  public boolean isInBurst() {
    DirtyQueue queue = queue();
    return queue != null && WriteLeases.isBurst(queue.count());
  }

  /** The time of a change that meets these: none of theirs goes back. */
  public Timestamp now(Attributes... touched) {
    return Prediction.time(clock.now(), touched);
  }

  /** Returns when something more may be acknowledged. ETIMEDOUT. */
  public void awaitRoom() {
    if (isUsed() && queue() != null) {
      owner.awaitBuffers();
      awaitRoomInQueue();
    }
  }

  /** As {@link #awaitRoom}, regardless of overdue write buffers. */
  public void awaitRoomInQueue() {
    DirtyQueue queue = isUsed() ? queue() : null;
    if (queue != null && !queue.hasRoom(pace.ageNanosMax())) {
      boolean _ =
          metadata
              .uplink()
              .awaitWhileMoving(
                  metadata.patience(),
                  limit -> {
                    queue.awaitRoom(pace.ageNanosMax(), Deadline.in(clock, limit));
                    return true;
                  });
    }
  }

  /**
   * Changes something ahead, if that may be.
   *
   * @param judge looks at leases and caches, {@linkplain #add adds} the change and has the caches
   *     know of it, briefly; null if the servers have to be asked
   */
  public <T> @Nullable T ahead(Supplier<@Nullable T> judge) {
    return coversAll() ? aheadOfClose(judge) : null;
  }

  /** As {@link #ahead(Supplier)} for a change of the attributes or the size of an inode. */
  public <T> @Nullable T ahead(InodeId inode, Supplier<@Nullable T> judge) {
    // Checked again under the lock: a close that has begun meanwhile would not wait for the change.
    return takesAttributes(inode)
        ? aheadOfClose(() -> takesAttributes(inode) ? judge.get() : null)
        : null;
  }

  private boolean takesAttributes(InodeId inode) {
    return coversAll() || atomically(() -> opens.contains(inode));
  }

  /** An open for writing has created or truncated a file. */
  public void opened(InodeId file) {
    if (!coversAll()) {
      runAtomically(() -> opens.add(file));
    }
  }

  /** A close(2) is about to wait for the changes of a file. */
  public void closing(InodeId file) {
    runAtomically(() -> opens.remove(file));
  }

  /** As {@link #ahead(Supplier)} for the change that an open for writing makes. */
  public <T> @Nullable T aheadOfClose(Supplier<@Nullable T> judge) {
    if (!isOn()) {
      return null;
    }
    awaitRoom();
    lock.lock();
    try {
      endGathering();
      return judge.get();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Runs a step during which no other change is queued or completed and no write lease comes or
   * goes. The step must not wait for a server or for the kernel.
   */
  public boolean atomically(BooleanSupplier step) {
    return computeAtomically(step::getAsBoolean);
  }

  /** As {@link #atomically} for any result. */
  public <T> T computeAtomically(Supplier<T> step) {
    lock.lock();
    try {
      return step.get();
    } finally {
      lock.unlock();
    }
  }

  /** As {@link #atomically} without a result. */
  public void runAtomically(Runnable step) {
    lock.lock();
    try {
      step.run();
    } finally {
      lock.unlock();
    }
  }

  /** Takes a change while the leases are locked; false if it has to be synchronous. */
  public boolean add(Foreseen change) {
    return add(change, List.of());
  }

  /** As {@link #add(Foreseen)} for a write, with the journal positions of its chunks. */
  public boolean add(Foreseen change, List<Long> chunks) {
    DirtyQueue queue = queue();
    if (queue == null) {
      return false;
    }
    Dirty dirty = new Dirty(change, chunks, queue.session());
    if (!queue.add(dirty)) {
      return false;
    }
    queued(queue, dirty);
    return true;
  }

  /** As {@link #add} for a change that makes an inode of the given id; null if there is none. */
  public @Nullable Foreseen make(Function<InodeId, Foreseen> make) {
    DirtyQueue queue = queue();
    Dirty dirty =
        queue == null
            ? null
            : queue.make(inode -> new Dirty(make.apply(inode), List.of(), queue.session()));
    if (queue == null || dirty == null) {
      return null;
    }
    leases.born(dirty.change.subject().inode());
    queued(queue, dirty);
    return dirty.change;
  }

  private void queued(DirtyQueue queue, Dirty dirty) {
    lastUsed = queue;
    leases.dirtied(dirty.inodes, dirty.names);
    for (Attributes changed : dirty.change.after()) {
      ledger.mark(new StateRecord.Dirty(changed.inode(), changed.type() == FileType.REGULAR, null));
    }
    queuedBytes.addAndGet(Foreseen.wireBytes(dirty.bytes()));
    pace.changed();
    if (Footprint.of(dirty.change.mutation()).kind() != MutationKind.WRITE) {
      metadata.noteChange();
    }
  }

  /** About how many bytes the uncommitted changes take on the wire. */
  public long queuedBytes() {
    return queuedBytes.get();
  }

  /** Changes inodes by a command that is waited for, and has the caches know of its outcome. */
  public <T> T waited(List<InodeId> inodes, Supplier<T> change) {
    lock.lock();
    try {
      endGathering();
      leases.beginWaited(inodes);
    } finally {
      lock.unlock();
    }
    boolean isKnown = false;
    try {
      T result = change.get();
      isKnown = true;
      return result;
    } catch (FsException e) {
      isKnown = MetadataClient.isRefusal(e);
      throw e;
    } finally {
      leases.endWaited(inodes, isKnown);
    }
  }

  /** As {@link #waited} without a result. */
  public void waitFor(List<InodeId> inodes, Runnable change) {
    boolean _ =
        waited(
            inodes,
            () -> {
              change.run();
              return true;
            });
  }

  /**
   * A file was written to.
   *
   * @param isSmall whether its bytes keep their place in the order; those of a large file come when
   *     they are on the servers
   */
  public void written(Gathering file, boolean isSmall) {
    pace.changed();
    lock.lock();
    try {
      if (!file.equals(gathering)) {
        endGathering();
      }
      gathering = isSmall && isOn() ? file : null;
    } finally {
      lock.unlock();
    }
  }

  private void endGathering() {
    lock.lock();
    try {
      Gathering file = gathering;
      gathering = null;
      if (file != null) {
        file.flushSoon();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Sends all; ends, never exceptionally, when that is committed or lost. */
  public CompletableFuture<Void> push() {
    return push(null);
  }

  /** See {@link DirtyQueue#push(InodeId)}. */
  public CompletableFuture<Void> push(@Nullable InodeId file) {
    DirtyQueue queue = queue();
    return queue == null ? CompletableFuture.completedFuture(null) : queue.push(file);
  }

  /**
   * See {@link DirtyQueue#holdUntil}. Without a write lease the content could wait for another
   * mount, which in turn may wait for the held changes.
   */
  public @Nullable CompletableFuture<Void> holdUntil(InodeId file, CompletableFuture<Void> queued) {
    DirtyQueue queue = queue();
    return queue == null || !leases.isHeld(file) ? null : queue.holdUntil(file, queued);
  }

  /** See {@link DirtyQueue#isFollowed}. */
  public boolean isFollowed(InodeId file) {
    DirtyQueue queue = queue();
    return queue != null && queue.isFollowed(file);
  }

  /** Returns when the dirty changes of these inodes are committed or lost. ETIMEDOUT. */
  public void commit(List<InodeId> inodes) {
    if (leases.isAhead(inodes)) {
      commit();
    }
  }

  /**
   * As {@link #commit(List)} of all. Not by {@link #push}: the session that has just ended may not
   * have told of its losses yet.
   */
  public void commit() {
    DirtyQueue queue = lastUsed;
    if (queue == null) {
      return;
    }
    CallTrace.expect(WaitReason.COMMIT);
    pace.await(queue.count(), () -> metadata.awaitDirty(queue.push(), "commit of earlier changes"));
  }

  /** Internal: the acknowledged changes that are lost or at risk. */
  public LossLedger ledger() {
    return ledger;
  }

  /** Sends what is due. Does not block. */
  public void tick() {
    DirtyQueue queue = queue();
    if (queue == null || queue.count() == 0) {
      return;
    }
    // Busy servers get larger batches, not more of them.
    boolean isIdle = pace.isIdle(metadata.clusterSessions()) && !queue.isInFlight();
    // A burst has filled its pieces long before; sent late they would all be in the next job's way.
    // Not 0 after a pause: a younger change has just ended that pause, and may begin a burst.
    long ageNanos = isIdle ? Pace.IDLE_NANOS : pace.leavingNanos() / (isInBurst() ? 2 : 1);
    if (queue.isDue(ageNanos)) {
      endGathering(); // a new file leaves with its content
      var _ = queue.push();
    }
  }

  private @Nullable DirtyQueue queue() {
    MetaSession session = metadata.sessionIfAlive();
    return session != null && leases.areOf(session.id()) ? session.dirty() : null;
  }

  private final class Dirty implements DirtyChange {
    final Foreseen change;
    final List<InodeId> inodes;
    final List<Name> names;
    final int bytes;

    final List<Long> chunks;
    final MetaSession session;
    final long position = metadata.changes().nextPosition();

    Dirty(Foreseen change, List<Long> chunks, MetaSession session) {
      this.change = change;
      this.chunks = chunks;
      this.session = session;
      this.bytes = change.bytes();
      this.inodes = change.inodes();
      this.names = Name.changedBy(change.mutation());
    }

    @Override
    public Mutation.Together.Part part() {
      return new Mutation.Together.Part(change.subject().times().ctime(), change.mutation());
    }

    @Override
    public long position() {
      return position;
    }

    @Override
    public void journal(boolean followsBarriers) {
      var entry =
          new ReplayRecord.Change(
              position,
              position,
              change.mutation(),
              change.after(),
              chunks,
              CompoundCall.request());
      metadata.changes().addChange(session, entry, followsBarriers);
    }

    @Override
    public int bytes() {
      return bytes;
    }

    @Override
    public List<InodeId> inodes() {
      return inodes;
    }

    @Override
    public long sinceNanos() {
      return change.sinceNanos();
    }

    /** Under the lock: whoever made it may still be telling the caches. */
    @Override
    public void ended(Outcome outcome) {
      lock.lock();
      try {
        queuedBytes.addAndGet(-Foreseen.wireBytes(bytes()));
        leases.settled(inodes, names);
        inodes.forEach(opens::remove);
        if (outcome.errno() == Errno.OK) {
          owner.ended(change, outcome);
        } else if (session.isReplayed()) {
          owner.leftToReplay(change);
        } else {
          owner.ended(change, outcome);
          metadata.changes().remove(List.of(position));
        }
      } finally {
        lock.unlock();
      }
    }
  }
}
