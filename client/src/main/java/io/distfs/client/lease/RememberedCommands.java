package io.distfs.client.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.runtime.Scheduler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Commands that the servers remember because of what they touched, until a later one tells them
 * that this is over. Thread-safe.
 */
final class RememberedCommands {
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final TreeSet<Long> remembered = new TreeSet<>();

  /** Which were told to be over with which command that is not answered yet. */
  @GuardedBy("lock")
  private final Map<Long, List<Long>> told = new HashMap<>();

  @GuardedBy("lock")
  private long clean;

  /** All up to this one are over. */
  void clean(long upTo) {
    lock.lock();
    try {
      clean = Math.max(clean, upTo);
    } finally {
      lock.unlock();
    }
  }

  /** Those to be told with a command: the same if it is sent again, as only the first counts. */
  List<Long> over(long sequence) {
    lock.lock();
    try {
      List<Long> over = told.get(sequence);
      if (over == null) {
        over = remembered.headSet(clean, true).stream().limit(Mutation.Together.OVER_MAX).toList();
        over.forEach(remembered::remove);
        told.put(sequence, over);
      }
      return over;
    } finally {
      lock.unlock();
    }
  }

  /** A command is answered; one that was not carried out has told nothing, and left nothing. */
  void answered(long sequence, boolean isCarriedOut) {
    lock.lock();
    try {
      List<Long> over = told.remove(sequence);
      if (isCarriedOut) {
        remembered.add(sequence);
      } else if (over != null) {
        remembered.addAll(over);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Their session is over. */
  void end() {
    lock.lock();
    try {
      remembered.clear();
      told.clear();
      clean = 0;
    } finally {
      lock.unlock();
    }
  }
}
