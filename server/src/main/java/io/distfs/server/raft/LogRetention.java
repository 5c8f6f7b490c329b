package io.distfs.server.raft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.storage.LogManager;
import java.util.concurrent.locks.Lock;

/**
 * Keeps log that snapshots already cover, so that a follower which was away needs no copy of a
 * large state. Thread-safe.
 *
 * <p>After a snapshot, JRaft purges the log up to what its log manager remembers as the previous
 * snapshot. This class sets that mark back to an earlier entry of the log, as if no snapshot had
 * been taken since. Taking fewer snapshots instead would make each start replay all that is kept.
 */
final class LogRetention {
  /** Each start and each scrub reads the whole log. */
  static final long BYTES_MAX = 2L << 30;

  /** Each takes up to 8 bytes of heap. Half an hour at 2,000 commits a second. */
  private static final long ENTRIES_MAX = 4_000_000;

  /** Twice what block files leave free, so that a disk which fills up first loses this log. */
  private static final long FREE_BYTES_MIN = 2L << 30;

  private static final int FREE_SHARE = 4;
  private static final String MARK = "lastSnapshotId";

  private final LogManager manager;
  private final Lock managerLock;
  private final LogStore log;

  /** The newest mark that JRaft itself has set. Guarded by {@link #managerLock}. */
  private LogId snapshot = new LogId(0, 0);

  /** For a node that has started. */
  LogRetention(NodeImpl node, LogStore log) {
    this.manager = JRaftFields.get(node, "logManager", LogManager.class);
    this.managerLock = JRaftFields.get(manager, "writeLock", Lock.class);
    this.log = log;
  }

  /** How much log to keep. Beyond the size of the state, a snapshot is the smaller transfer. */
  static long bytesFor(long stateBytes, long freeBytes) {
    return Math.clamp(
        Math.min(stateBytes, (freeBytes - FREE_BYTES_MIN) / FREE_SHARE), 0, BYTES_MAX);
  }

  /**
   * Makes the next snapshot spare the end of the log. May read the disk.
   *
   * @param pinned the first entry that a follower needs, which stays as far as the limits allow
   */
  void keep(long stateBytes, long pinned, long freeBytes) {
    long forFollowers = Math.max(pinned - 1, log.firstWithin(bytesFor(BYTES_MAX, freeBytes)));
    long index =
        Math.max(
            Math.min(forFollowers, log.firstWithin(bytesFor(stateBytes, freeBytes))),
            Math.max(manager.getFirstLogIndex(), manager.getLastLogIndex() - ENTRIES_MAX));
    // Only an entry before the snapshot is committed for certain, and so keeps its term.
    long term = index < snapshot().getIndex() ? log.termIfReadable(index) : 0;
    managerLock.lock();
    try {
      LogId newest = snapshot();
      boolean isInLog = term > 0 && index >= manager.getFirstLogIndex();
      // The entry at the mark is purged too, and without a mark none is.
      LogId earlier =
          index == pinned && forFollowers < pinned ? new LogId(0, 0) : new LogId(index, term);
      JRaftFields.set(manager, MARK, isInLog ? earlier : newest);
    } finally {
      managerLock.unlock();
    }
  }

  /** A copy, since JRaft changes its mark in place. */
  private LogId snapshot() {
    managerLock.lock();
    try {
      LogId mark = JRaftFields.get(manager, MARK, LogId.class);
      if (mark.getIndex() > snapshot.getIndex()) {
        snapshot = mark.copy();
      }
      return snapshot.copy();
    } finally {
      managerLock.unlock();
    }
  }
}
