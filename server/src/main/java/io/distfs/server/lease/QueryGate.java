package io.distfs.server.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.Responder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Questions about inodes that a session may have changed before this server heard of it: held back
 * until it has told. Thread-safe; never blocks.
 */
public final class QueryGate {
  /** Greatest number of questions held back; beyond it EAGAIN. */
  private static final int HELD_MAX = 16_384;

  /** After so long whoever asked has asked again. */
  private static final long HELD_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  private final Leases leases;
  private final Runnable lookSoon;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private List<Asker> held = new ArrayList<>();

  private volatile boolean idle = true;

  /**
   * What was asked.
   *
   * @param told what the answer would tell
   * @param again asks it anew
   */
  public record Question(Told told, Responder responder, Runnable again, long sinceNanos) {}

  /**
   * A question, and what is still to be shared for it: a writer that goes on afterwards is not
   * waited for again.
   */
  private record Asker(Question question, List<InodeId> left) {}

  QueryGate(Leases leases, Runnable lookSoon) {
    this.leases = leases;
    this.lookSoon = lookSoon;
  }

  /** Holds a question back if that is needed; false if it can be answered by what is known. */
  public boolean hold(Question question) {
    if (leases.isQuiet() || isUpToDate(question)) {
      return false;
    }
    boolean taken;
    lock.lock();
    try {
      taken = held.size() < HELD_MAX;
      if (taken) {
        held.add(new Asker(question, new ArrayList<>(question.told().inodes())));
        idle = false;
      }
    } finally {
      lock.unlock();
    }
    if (taken) {
      lookSoon.run(); // who is to tell hears of it
    } else {
      question
          .responder()
          .fail(Errno.EAGAIN, HELD_MAX + " queries wait for lease recalls; try again");
    }
    return true;
  }

  /** What was told just now may not be in the answer: then it is asked again. */
  private boolean isUpToDate(Question question) {
    Boolean upToDate =
        leases.with(
            table ->
                table.isShared(
                        question.told().session(), question.told().inodes(), question.sinceNanos())
                    && table.isAsOf(
                        question.told().session(),
                        question.told().inodes(),
                        question.told().index()));
    return upToDate != null && upToDate;
  }

  /** A server that leads no more has nobody to ask, and its barrier says so to the next try. */
  private boolean isShared(Asker asker, long nowNanos) {
    SessionId by = asker.question().told().session();
    Boolean shared =
        leases.with(
            table -> {
              asker.left().removeIf(inode -> table.isShared(by, List.of(inode), nowNanos));
              return asker.left().isEmpty();
            });
    return shared != null && shared;
  }

  /** Something was told, or time has passed. */
  void look(long nowNanos) {
    if (idle) {
      return;
    }
    for (Asker asker : takeAll()) {
      Question question = asker.question();
      if (isShared(asker, nowNanos)) {
        question.again().run();
      } else if (nowNanos - question.sinceNanos() > HELD_NANOS_MAX) {
        question
            .responder()
            .fail(Errno.EAGAIN, "a mount has not yet committed its changes; try again");
      } else {
        putBack(asker);
      }
    }
  }

  /** This server leads no more: all are to ask the next leader. */
  void redirectAll() {
    takeAll().forEach(asker -> asker.question().responder().redirect(null));
  }

  private List<Asker> takeAll() {
    lock.lock();
    try {
      List<Asker> taken = held;
      held = new ArrayList<>();
      idle = true;
      return taken;
    } finally {
      lock.unlock();
    }
  }

  private void putBack(Asker asker) {
    lock.lock();
    try {
      held.add(asker);
      idle = false;
    } finally {
      lock.unlock();
    }
  }
}
