package io.distfs.client.journal;

import io.distfs.client.journal.ReplayRecord.Adopter;
import io.distfs.client.journal.ReplayRecord.Applied;
import io.distfs.client.journal.ReplayRecord.Attempt;
import io.distfs.client.journal.ReplayRecord.Barrier;
import io.distfs.client.journal.ReplayRecord.Change;
import io.distfs.client.journal.ReplayRecord.Chunk;
import io.distfs.client.journal.ReplayRecord.Damaged;
import io.distfs.client.journal.ReplayRecord.DirtyFile;
import io.distfs.client.journal.ReplayRecord.Entry;
import io.distfs.client.journal.ReplayRecord.Locked;
import io.distfs.client.journal.ReplayRecord.Numbers;
import io.distfs.client.journal.ReplayRecord.Origin;
import io.distfs.client.journal.ReplayRecord.Reservation;
import io.distfs.client.journal.ReplayRecord.Sent;
import io.distfs.client.journal.ReplayRecord.Unlinked;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.runtime.Scheduler;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Records every acknowledged change until it is committed or its loss is recorded, so that it can
 * be replayed after the death of the daemon or the end of the session. The records are consistent
 * between any two writes. Thread-safe; waits for nothing. For a client without a {@link
 * StateJournal} it does nothing.
 *
 * <pre>
 *   write --> Chunk --- synchronous command ----------------> Sent --> outcome: removed
 *               +-- upload --> Change (covers its chunks) -----^
 *   other change ------------> Change -------------------------^
 * </pre>
 */
public final class ChangeJournal {
  private final StateJournal journal;
  private final AppliedRequests requests;
  private final AtomicLong lastPosition = new AtomicLong();

  /** Guards the fields below. */
  private final ReentrantLock lock = Scheduler.current().newLock();

  private final JournalMirror records;

  /** Entries up to this position belong to a replay, which alone removes them. */
  private long replayedUpTo;

  /** A session, as far as the journal knows it. */
  public interface Author {
    SessionId id();

    UUID nonce();

    boolean alive();
  }

  /**
   * What a command is journaled with.
   *
   * @param request the kernel's request that it serves, or 0
   * @param positions the entries that it commits
   */
  public record Cargo(long request, List<Long> positions) {
    public static final Cargo NONE = new Cargo(0, List.of());
  }

  public ChangeJournal(StateJournal journal) {
    this.journal = journal;
    this.records = new JournalMirror(journal);
    this.requests = new AppliedRequests(journal);
  }

  public boolean isOn() {
    return !journal.equals(StateJournal.NONE);
  }

  /** Where the records and the chunks are. */
  public StateJournal state() {
    return journal;
  }

  public AppliedRequests requests() {
    return requests;
  }

  /** The listener gets the index of each chunk whose record is gone, under the journal's lock. */
  public void onChunkRemoved(IntConsumer release) {
    update(() -> records.onChunkRemoved(release));
  }

  /** Above all positions so far. */
  public long nextPosition() {
    return lastPosition.incrementAndGet();
  }

  /**
   * Records a write that is in the memory of these chunks, in ascending order.
   *
   * @param file its version counts only if the file is not dirty yet: one that was learned since
   *     may include another client's change
   */
  public void addWrite(Author author, DirtyFile file, List<Chunk> chunks) {
    update(
        () -> {
          begin(author, file);
          // The commit of an append is its first chunk: the others do not count behind a gap.
          chunks.reversed().forEach(records::put);
          Applied applied = Backlog.appliedBy(chunks.getFirst());
          if (applied != null) {
            requests.add(applied);
          }
        });
  }

  /** A chunk has lost some of its bytes. */
  public void shorten(Chunk chunk) {
    update(
        () -> {
          if (chunk.position() > replayedUpTo) {
            records.put(chunk);
          }
        });
  }

  /** New attributes have overtaken the chunks of a file, which must not undo these times. */
  public void setTimes(InodeId inode, Timestamp mtime, Timestamp ctime) {
    update(
        () -> {
          DirtyFile file = records.file(inode);
          if (file != null) {
            records.put(
                new DirtyFile(inode, file.version(), file.size(), mtime, ctime, file.owner()));
          }
        });
  }

  /**
   * Records a change that has joined the write-behind queue.
   *
   * @param followsBarriers false if it is inserted before the barrier of its subject
   */
  public void addChange(Author author, Change change, boolean followsBarriers) {
    update(
        () -> {
          begin(author);
          InodeId subject = change.after().getFirst().inode();
          Barrier barrier = records.get(Barrier.key(subject), Barrier.class);
          Applied applied = Backlog.appliedBy(change);
          List<Attributes> after = change.after().stream().map(this::ownVersion).toList();
          records.put(
              new Change(
                  change.position(),
                  followsBarriers || barrier == null ? change.position() : barrier.position(),
                  change.mutation(),
                  after,
                  change.chunks(),
                  applied == null ? 0 : applied.request()));
          if (applied != null) {
            requests.add(applied);
          }
          if (!change.hasBlocks()) { // its data is inline
            records.removeEntries(change.chunks());
          }
          after.forEach(this::learn);
        });
  }

  /**
   * Buffered bytes are queued even when their lease has lapsed. By then a read may have seen
   * another client's change, which their prediction includes, and which a redo must not take for
   * expected.
   */
  private Attributes ownVersion(Attributes predicted) {
    DirtyFile file = records.file(predicted.inode());
    return file == null || predicted.version() <= file.version() + 1
        ? predicted
        : predicted.withVersion(file.version() + 1);
  }

  /** Records a reservation, or replaces the one at its position. See {@link #addWrite}. */
  public void addReservation(Author author, DirtyFile file, Reservation reservation) {
    update(
        () -> {
          begin(author, file);
          records.put(reservation);
        });
  }

  /** A file that was just written or reserved has no link. */
  public void noteUnlinked(InodeId file) {
    update(() -> setUnlinked(file, true));
  }

  private void setUnlinked(InodeId file, boolean isUnlinked) {
    Unlinked mark = new Unlinked(file);
    if (!isUnlinked) {
      records.remove(mark.key());
    } else if (records.file(file) != null && records.get(mark.key(), Unlinked.class) == null) {
      records.put(mark);
    }
  }

  /** A reservation is committed, or its failure is recorded. */
  public void removeReservation(long position) {
    update(() -> records.remove(Entry.key(position)));
  }

  /** Gives the content of a closed file a position, unless it has one. */
  public void raiseBarrier(InodeId file) {
    update(
        () -> {
          if (records.get(Barrier.key(file), Barrier.class) == null) {
            records.put(new Barrier(file, nextPosition()));
          }
        });
  }

  public void liftBarrier(InodeId file) {
    update(() -> records.remove(Barrier.key(file)));
  }

  /** These entries are committed, or their loss is recorded. */
  public void remove(List<Long> positions) {
    update(() -> records.removeEntries(positions.stream().filter(this::isLive).toList()));
  }

  private boolean isLive(long position) {
    return position > replayedUpTo;
  }

  /** A write to a file has failed, so a successor must not report success for it. */
  public void retractRequest(InodeId file) {
    requests.retract(file);
  }

  /** The first lock of a session was acquired, or its last one released. */
  public void noteLocks(SessionId session, BooleanSupplier hasLocks) {
    update(
        () ->
            records.put(
                new Locked(session, hasLocks.getAsBoolean() ? Long.MAX_VALUE : nextPosition())));
  }

  /** Records the numbers in use, before a command with a new one is sent. */
  public void setNumbers(Numbers numbers) {
    update(() -> records.put(numbers));
  }

  /** Records a command after its number, and before it is sent. */
  public void addCommand(Author author, long sequence, Mutation mutation, Cargo cargo) {
    Applied applied = AppliedRequests.of(cargo.request(), mutation);
    if (applied != null || !cargo.positions().isEmpty()) {
      update(
          () -> {
            begin(author);
            if (applied != null) {
              requests.expect(applied.request());
            }
            records.put(
                new Sent(
                    sequence, mutation instanceof Mutation.Together, cargo.positions(), applied));
          });
    }
  }

  /**
   * Takes the outcome of a command, before the servers may forget it. The entries that were not
   * committed stay.
   */
  public void settle(SessionId session, long sequence, Outcome outcome) {
    update(
        () -> {
          Origin origin = records.get(Origin.KEY, Origin.class);
          if (origin == null || !origin.session().equals(session)) {
            return;
          }
          Sent sent = records.get(Sent.key(sequence), Sent.class);
          if (sent != null) {
            settle(sent, outcome);
          }
          switch (outcome.result()) {
            case Result.Changed changed -> learn(changed.attributes());
            case Result.Advanced advanced -> learn(advanced.attributes());
            case Result.Removed removed -> learn(removed.removed());
            case Result.Renamed renamed -> {
              learn(renamed.moved());
              Stream.ofNullable(renamed.replaced()).forEach(this::learn);
            }
            default -> {} // a version that stays too low only makes a redo stop early
          }
        });
  }

  private void settle(Sent sent, Outcome outcome) {
    Applied applied = sent.applied();
    if (applied != null && isApplied(outcome, 0)) {
      requests.confirm(applied);
    }
    InodeId written = null;
    for (int i = 0; i < sent.positions().size(); i++) {
      Entry entry = records.get(Entry.key(sent.positions().get(i)), Entry.class);
      if (entry != null && isApplied(outcome, entry instanceof Chunk ? 0 : i)) {
        written = Backlog.dirtyFileOf(entry);
        if (!(entry instanceof Reservation)) { // a command may reserve only a part of it
          records.remove(entry.key());
        }
      }
    }
    records.remove(sent.key());
    DirtyFile file = written == null ? null : records.file(written);
    if (file != null) { // last, so that no successor counts the write again
      records.put(file.withVersion(file.version() + 1));
    }
  }

  private static boolean isApplied(Outcome outcome, int part) {
    return outcome.result() instanceof Result.Parts(List<Outcome> parts)
        ? part < parts.size() && parts.get(part).errno() == Errno.OK
        : outcome.errno() == Errno.OK;
  }

  /** Only for the result of a change of this client. */
  private void learn(Attributes changed) {
    DirtyFile file = records.file(changed.inode());
    if (file != null && changed.version() > file.version()) {
      records.put(
          new DirtyFile(
              file.inode(),
              changed.version(),
              file.size(),
              file.mtime(),
              file.ctime(),
              changed.uid()));
      setUnlinked(file.inode(), changed.nlink() == 0);
    }
  }

  private void begin(Author author, DirtyFile file) {
    begin(author);
    DirtyFile known = records.file(file.inode());
    records.put(known == null ? file : file.withVersion(known.version()));
  }

  private void begin(Author author) {
    Origin origin = records.get(Origin.KEY, Origin.class);
    // A session that has just ended must not take the entries back from its successor.
    if (origin == null || (!origin.session().equals(author.id()) && author.alive())) {
      records.put(new Origin(author.id(), author.nonce(), false));
    }
  }

  /** Continues with a predecessor's records. Writes nothing. */
  public void inherit(InheritedState left) {
    lastPosition.set(left.firstNumber());
    update(
        () -> {
          for (ReplayRecord record : left.all(ReplayRecord.class)) {
            if (record instanceof Applied applied) {
              requests.inherit(applied);
            } else {
              records.inherit(record);
            }
            if (record instanceof Sent sent && sent.applied() != null) {
              requests.expect(sent.applied().request());
            }
          }
        });
  }

  /** Completes what the predecessor's last write has left half done, once this process owns it. */
  public void resume() {
    Backlog left = backlog();
    update(
        () -> {
          left.all(Damaged.class).forEach(records::put); // before their memory is used again
          Applied last = left.lastApplied();
          if (last != null) {
            requests.add(last);
          }
          left.leftovers().forEach(record -> records.remove(record.key()));
        });
  }

  /** What a replay has to send. From now on only {@link #settle} and the replay remove that. */
  public Backlog backlog() {
    lock.lock();
    try {
      replayedUpTo = lastPosition.get();
      return new Backlog(records.all());
    } finally {
      lock.unlock();
    }
  }

  /** Records a session before it asks to adopt the entries. */
  public void addAdopter(Author author) {
    update(() -> records.put(new Adopter(author.id(), author.nonce())));
  }

  /** The entries pass to the successor of their session, whose commands are all settled. */
  public void adopt(Author author) {
    update(
        () -> {
          records.put(new Origin(author.id(), author.nonce(), true));
          records.all().stream()
              .filter(Adopter.class::isInstance)
              .forEach(adopter -> records.remove(adopter.key()));
        });
  }

  /** Runs a step of a replay, so that a successor knows if it has killed this process. */
  public <T> T attempt(Attempt attempt, Supplier<T> step) {
    update(() -> records.put(attempt));
    try {
      return step.get();
    } finally {
      update(() -> records.remove(Attempt.KEY));
    }
  }

  /** All that was left of a backlog is rescued, or needs no delivery. */
  public void endReplay(Backlog rest) {
    rest.requests().forEach(one -> requests.confirm(new Applied(one.request(), one.inode(), true)));
    update(() -> rest.inRemovalOrder().forEach(record -> records.remove(record.key())));
  }

  private void update(Runnable step) {
    if (isOn()) {
      lock.lock();
      try {
        step.run();
      } finally {
        lock.unlock();
      }
    }
  }
}
