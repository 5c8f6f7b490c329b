package io.distfs.client.loss;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Written data that was lost without anybody left to tell: named here and in the log. Thread-safe.
 */
final class Unsaved {
  private static final Logger LOG = LoggerFactory.getLogger(Unsaved.class);

  /** Greatest number of lines kept; the log has them all. */
  private static final int LINES_MAX = 1000;

  private final LongAdder count = new LongAdder();
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final List<String> lines = new ArrayList<>();

  private final StateJournal journal;

  /** Lines that outlive the process. */
  Unsaved(StateJournal journal) {
    this.journal = journal;
  }

  /** Continues with a predecessor's lines. */
  void inherit(List<StateRecord.UnsavedLine> left) {
    count.add(left.size());
    lock.lock();
    try {
      lines.addAll(
          left.stream()
              .sorted(Comparator.comparingInt(StateRecord.UnsavedLine::index))
              .map(StateRecord.UnsavedLine::text)
              .toList());
    } finally {
      lock.unlock();
    }
  }

  /** Names lost data; 0 bytes if the amount is not known here. */
  void add(InodeId inode, long bytes, String reason) {
    add(
        "inode "
            + inode
            + ": "
            + (bytes == 0 ? "changes" : bytes + " bytes")
            + " not saved: "
            + reason);
  }

  /** Names something else that is lost. */
  void add(String line) {
    LOG.error("{}", line);
    count.increment();
    lock.lock();
    try {
      if (lines.size() < LINES_MAX) {
        journal.put(new StateRecord.UnsavedLine(lines.size(), line));
        lines.add(line);
      }
    } finally {
      lock.unlock();
    }
  }

  /** The lines so far. */
  List<String> lines() {
    lock.lock();
    try {
      return List.copyOf(lines);
    } finally {
      lock.unlock();
    }
  }

  /** How many losses were added, including those beyond the lines kept. */
  long count() {
    return count.sum();
  }
}
