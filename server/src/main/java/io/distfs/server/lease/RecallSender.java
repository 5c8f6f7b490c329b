package io.distfs.server.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.AwaitRecall.Recall;
import io.distfs.shared.route.Call;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.wire.Empty;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Answers that are held back: to sessions that want to hear which leases to give back, and to those
 * that wait for leases of others. Thread-safe; never blocks.
 */
public final class RecallSender {
  /** Of one session; it needs two. */
  private static final int LISTENERS_MAX = 4;

  /** Greatest number of waits for leases of others; beyond it EAGAIN. */
  private static final int WAITS_MAX = 16_384;

  private static final long LISTENING_NANOS = TimeUnit.MILLISECONDS.toNanos(AwaitRecall.MILLIS_MAX);
  private static final long WAITING_NANOS = TimeUnit.MILLISECONDS.toNanos(AwaitLease.MILLIS_MAX);

  /** The session can do without these leases, so a reader that has just paused costs little. */
  private static final long READERS_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Leases leases;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final Map<SessionId, Queue<Listener>> listeners = new HashMap<>();

  @GuardedBy("lock")
  private List<Wait> waits = new ArrayList<>();

  private record Listener(Call<AwaitRecall.Reply> call, long sinceNanos) {}

  private record Wait(Condition condition, Call<Empty> call, long untilNanos) {}

  /** Recalls what a wait needs, and tells whether it is over. */
  @FunctionalInterface
  private interface Condition {
    boolean isMet(LeaseTable table, long nowNanos);
  }

  RecallSender(Leases leases) {
    this.leases = leases;
  }

  /** A session wants to hear of recalls. */
  public void listen(SessionId session, Call<AwaitRecall.Reply> call, long nowNanos) {
    Listener tooMany = null;
    lock.lock();
    try {
      Queue<Listener> ofSession = listeners.computeIfAbsent(session, _ -> new ArrayDeque<>());
      ofSession.add(new Listener(call, nowNanos));
      if (ofSession.size() > LISTENERS_MAX) {
        tooMany = ofSession.remove();
      }
    } finally {
      lock.unlock();
    }
    if (tooMany != null) {
      tell(tooMany, List.of());
    }
  }

  /** A session waits until nobody else has a lease of what it wants to change. */
  public void await(AwaitLease wish, Call<Empty> call, long nowNanos) {
    add(new Wait((table, now) -> isFreeOrRecall(wish, table, now), call, nowNanos + WAITING_NANOS));
  }

  private static boolean isFreeOrRecall(AwaitLease wish, LeaseTable table, long nowNanos) {
    // The gate has already recalled the content leases that the change needs.
    boolean isFree = table.isFree(wish.session(), wish.wanted(), List.of(), nowNanos);
    if (!isFree) {
      table.clear(wish.session(), wish.wanted(), List.of(), nowNanos);
    }
    return isFree;
  }

  /** A session waits briefly for {@link LeaseTable#recallReaders}. */
  public void awaitReaders(AwaitLease wish, Call<Empty> call, long nowNanos) {
    List<AwaitLease.Wanted> left = new ArrayList<>(wish.wanted());
    Condition areReleased =
        (table, now) -> {
          left.removeIf(one -> !table.recallReaders(wish.session(), one.inode(), now));
          return left.isEmpty();
        };
    add(new Wait(areReleased, call, nowNanos + READERS_NANOS));
  }

  private void add(Wait wait) {
    boolean taken;
    lock.lock();
    try {
      taken = waits.size() < WAITS_MAX;
      if (taken) {
        waits.add(wait);
      }
    } finally {
      lock.unlock();
    }
    if (!taken) {
      wait.call().fail(Errno.EAGAIN, WAITS_MAX + " changes wait for leases; try again");
    }
  }

  /** Something was given back, or is to be, or time has passed. */
  void look(long nowNanos) {
    for (Wait wait : takeWaits()) {
      Boolean free = leases.with(table -> wait.condition().isMet(table, nowNanos));
      if (free == null) {
        wait.call().redirect(null);
      } else if (free || nowNanos - wait.untilNanos() >= 0) {
        wait.call().reply(Empty.MESSAGE);
      } else {
        putBack(wait);
      }
    }
    sendRecalls(nowNanos);
  }

  private List<Wait> takeWaits() {
    lock.lock();
    try {
      List<Wait> taken = waits;
      waits = new ArrayList<>();
      return taken;
    } finally {
      lock.unlock();
    }
  }

  private void putBack(Wait wait) {
    lock.lock();
    try {
      waits.add(wait);
    } finally {
      lock.unlock();
    }
  }

  private void sendRecalls(long nowNanos) {
    List<SessionId> due = leases.with(table -> table.recalled());
    for (SessionId session : due == null ? List.<SessionId>of() : due) {
      Listener listener = takeListener(session);
      if (listener != null) {
        List<Recall> recalls = leases.with(table -> table.recalls(session, nowNanos));
        tell(listener, recalls == null ? List.of() : recalls);
      }
    }
  }

  /** Sends recalls that the lease table does not track, if the session is listening. */
  void offer(SessionId session, List<Recall> recalls) {
    Listener listener = takeListener(session);
    if (listener != null) {
      tell(listener, recalls);
    }
  }

  private @Nullable Listener takeListener(SessionId session) {
    lock.lock();
    try {
      Queue<Listener> ofSession = listeners.get(session);
      Listener first = ofSession == null ? null : ofSession.poll();
      if (ofSession != null && ofSession.isEmpty()) {
        listeners.remove(session);
      }
      return first;
    } finally {
      lock.unlock();
    }
  }

  private static void tell(Listener listener, List<Recall> recalls) {
    listener.call().reply(new AwaitRecall.Reply(recalls));
  }

  /** Answers those who have listened in vain for long. */
  void endPeriods(long nowNanos) {
    List<Listener> over = new ArrayList<>();
    lock.lock();
    try {
      for (Iterator<Queue<Listener>> all = listeners.values().iterator(); all.hasNext(); ) {
        Queue<Listener> ofSession = all.next();
        for (Listener first = ofSession.peek();
            first != null && nowNanos - first.sinceNanos() >= LISTENING_NANOS;
            first = ofSession.peek()) {
          over.add(ofSession.remove());
        }
        if (ofSession.isEmpty()) {
          all.remove();
        }
      }
    } finally {
      lock.unlock();
    }
    over.forEach(listener -> tell(listener, List.of()));
  }

  /** A session is over. */
  void end(SessionId session) {
    for (Listener one = takeListener(session); one != null; one = takeListener(session)) {
      one.call().fail(Errno.ESTALE, "session " + session + " has ended or expired");
    }
  }

  /** This server leads no more: all are to ask the next leader. */
  void redirectAll() {
    List<Call<?>> left = new ArrayList<>();
    takeWaits().forEach(wait -> left.add(wait.call()));
    lock.lock();
    try {
      listeners.values().forEach(all -> all.forEach(one -> left.add(one.call())));
      listeners.clear();
    } finally {
      lock.unlock();
    }
    left.forEach(call -> call.redirect(null));
  }
}
