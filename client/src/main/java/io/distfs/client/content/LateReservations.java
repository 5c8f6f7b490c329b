package io.distfs.client.content;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.call.Waiting;
import io.distfs.client.journal.ChangeJournal;
import io.distfs.client.journal.ReplayRecord;
import io.distfs.client.meta.MetaSession;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reservations of a file whose space is promised and whose commands are still to be answered. One
 * is on its way at a time; what is asked for meanwhile, piece behind piece, becomes the next one.
 * What has been written since needs none: who reserves space before each write sends no command.
 * Thread-safe; calls nothing under its lock.
 */
public final class LateReservations {
  private static final int WAITING_MAX = 64;

  /**
   * Long enough for most of a stream to be written meanwhile. The leader keeps for two seconds what
   * it has promised, and a promise is up to one old when it is used.
   */
  private static final long GATHERING_MILLIS = 500;

  private final InodeId inode;
  private final ChangeJournal journal;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final Deque<Pending> waiting = new ArrayDeque<>();

  @GuardedBy("lock")
  private @Nullable Pending sent;

  /** Somebody sends what waits, until nothing does. */
  @GuardedBy("lock")
  private boolean sending;

  /** How many wait for what is here: nothing is gathered meanwhile. */
  @GuardedBy("lock")
  private int awaiting;

  @GuardedBy("lock")
  private long end;

  @GuardedBy("lock")
  private Timestamp time = Timestamp.EPOCH;

  /** What has come to the servers since it was reserved. */
  @GuardedBy("lock")
  private Ranges written = new Ranges();

  @GuardedBy("lock")
  private Timestamp writtenAt = Timestamp.EPOCH;

  /** Ends when those that wait are to be sent. */
  @GuardedBy("lock")
  private CompletableFuture<Void> gathered = CompletableFuture.completedFuture(null);

  /**
   * One fallocate(2), or several that follow each other.
   *
   * @param time of the last of them
   */
  public record Wish(int mode, Ranges.Range range, Timestamp time) {
    /** Its first step. */
    public Mutation.Allocate command(InodeId file) {
      return new Mutation.Allocate(file, mode, range.from(), range.bytes(), 0, time);
    }

    private boolean isFollowedBy(Wish next) {
      return mode == next.mode && range.to() == next.range.from();
    }

    private Wish with(Wish next) {
      return new Wish(mode, new Ranges.Range(range.from(), next.range.to()), next.time);
    }
  }

  /**
   * A reservation that is acknowledged.
   *
   * @param position of its journal entry
   */
  public record Pending(
      Wish wish, MetaSession session, long position, CompletableFuture<Void> over) {
    private Pending with(Wish other) {
      return new Pending(other, session, position, over);
    }
  }

  LateReservations(InodeId inode, ChangeJournal journal) {
    this.inode = inode;
    this.journal = journal;
  }

  /** Whether more can wait. */
  boolean hasRoom() {
    lock.lock();
    try {
      return waiting.size() < WAITING_MAX;
    } finally {
      lock.unlock();
    }
  }

  /** Whether some are not answered. */
  public boolean isPending() {
    lock.lock();
    try {
      return sending;
    } finally {
      lock.unlock();
    }
  }

  /** Takes one; whether the caller has to have them sent, as nobody does. */
  boolean add(Wish wish, MetaSession session, ReplayRecord.DirtyFile file) {
    CompletableFuture<Void> complete = null;
    lock.lock();
    try {
      Pending last = waiting.peekLast();
      if (last != null && last.session == session && last.wish.isFollowedBy(wish)) {
        waiting.removeLast();
        waiting.addLast(last.with(last.wish.with(wish)));
      } else {
        waiting.addLast(
            new Pending(wish, session, journal.nextPosition(), new CompletableFuture<>()));
        complete = last == null ? null : gathered; // nothing more joins the one before
      }
      Pending added = waiting.getLast();
      journal.addReservation(
          session, file, new ReplayRecord.Reservation(added.position, added.wish.command(inode)));
      if ((wish.mode & Mutation.Allocate.KEEP_SIZE) == 0) {
        end = Math.max(end, wish.range.to());
      }
      time = wish.time;
      written.remove(wish.range.from(), wish.range.to());
      if (sending) {
        return false;
      }
      sending = true;
      gathered = gathering();
      return true;
    } finally {
      lock.unlock();
      if (complete != null) {
        boolean _ = complete.complete(null);
      }
    }
  }

  @GuardedBy("lock")
  private CompletableFuture<Void> gathering() {
    return awaiting > 0 || waiting.size() > 1
        ? CompletableFuture.completedFuture(null)
        : Scheduler.current()
            .completeOnTimeout(
                new CompletableFuture<Void>(), null, Duration.ofMillis(GATHERING_MILLIS));
  }

  /** Bytes have come to the servers. */
  void written(List<Ranges.Range> ranges, Timestamp when) {
    lock.lock();
    try {
      if (sending) {
        ranges.forEach(range -> written.add(range.from(), range.to()));
        writtenAt = Timestamp.max(writtenAt, when);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * The next to send, now that the one before is answered; null if that was the last. It waits a
   * moment for others to join it and for its bytes to be written, unless somebody waits for it.
   */
  public @Nullable Pending next() {
    Pending next = null;
    CompletableFuture<Void> ready = answered();
    while (next == null && ready != null) {
      Waiting.until(ready);
      next = take();
      ready = next == null ? answered() : ready;
    }
    return next;
  }

  /** The one before is answered. Null if it was the last, else what to wait for. */
  private @Nullable CompletableFuture<Void> answered() {
    Pending answered;
    CompletableFuture<Void> ready;
    lock.lock();
    try {
      answered = sent;
      sent = null;
      if (answered != null) {
        journal.removeReservation(answered.position);
      }
      ready = gathered;
      if (waiting.isEmpty()) {
        ready = null;
        sending = false;
        end = 0;
        time = Timestamp.EPOCH;
        written = new Ranges();
        writtenAt = Timestamp.EPOCH;
      }
    } finally {
      lock.unlock();
    }
    if (answered != null) {
      answered.over.complete(null);
    }
    return ready;
  }

  private @Nullable Pending take() {
    lock.lock();
    try {
      Pending next = waiting.removeFirst();
      sent = next;
      gathered = gathering();
      Wish rest = lacking(next.wish);
      return rest == null ? null : next.with(rest);
    } finally {
      lock.unlock();
    }
  }

  /** What is left to reserve; null if nothing, and what was written has moved the times as well. */
  @GuardedBy("lock")
  private @Nullable Wish lacking(Wish wish) {
    List<Ranges.Range> gaps = written.gaps(wish.range.from(), wish.range.to());
    if (gaps.isEmpty()) {
      return writtenAt.compareTo(wish.time) < 0 ? wish : null;
    }
    var rest = new Ranges.Range(gaps.getFirst().from(), gaps.getLast().to());
    return new Wish(wish.mode, rest, wish.time);
  }

  /** Returns when all taken so far are answered. */
  public void finish() {
    finish(Waiting::until);
  }

  /** Internal: as {@link #finish()}, with a wait that may throw. They are sent all the same. */
  public void finish(Consumer<CompletableFuture<Void>> await) {
    CompletableFuture<Void> ready;
    Pending last;
    lock.lock();
    try {
      last = waiting.isEmpty() ? sent : waiting.getLast();
      if (last == null) {
        return;
      }
      awaiting++;
      ready = gathered;
    } finally {
      lock.unlock();
    }
    boolean _ = ready.complete(null);
    try {
      await.accept(last.over);
    } finally {
      lock.lock();
      try {
        awaiting--;
      } finally {
        lock.unlock();
      }
    }
  }

  /** How far they make the file reach; 0 if they do not. */
  long end() {
    lock.lock();
    try {
      return end;
    } finally {
      lock.unlock();
    }
  }

  /** What is reserved here where these ranges, and what has come to the servers, have no bytes. */
  Ranges beside(Ranges dirty) {
    Ranges beside = new Ranges();
    lock.lock();
    try {
      if (sent != null) {
        beside.add(sent.wish.range.from(), sent.wish.range.to());
      }
      waiting.forEach(each -> beside.add(each.wish.range.from(), each.wish.range.to()));
      written.all().forEach(range -> beside.remove(range.from(), range.to()));
    } finally {
      lock.unlock();
    }
    dirty.all().forEach(range -> beside.remove(range.from(), range.to()));
    return beside;
  }

  /**
   * The attributes with what they change counted in.
   *
   * @param bytesAdded how many bytes they reserve where there are none
   */
  Attributes merged(Attributes given, long bytesAdded) {
    lock.lock();
    try {
      if (!sending) {
        return given;
      }
      Attributes.Content content = given.content();
      Attributes.Times times = given.times();
      return given
          .withContent(
              Math.max(given.size(), end),
              new Attributes.Content(
                  content.allocatedBytes() + bytesAdded, content.inlineBytes(), content.version()))
          .withTimes(
              new Attributes.Times(
                  times.atime(),
                  Timestamp.max(times.mtime(), time),
                  Timestamp.max(times.ctime(), time),
                  times.btime()));
    } finally {
      lock.unlock();
    }
  }
}
