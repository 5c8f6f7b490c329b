package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells on which inodes sessions alternate: after each single change, another session reads or
 * changes the inode. A lease on such an inode would only be recalled. Inodes are hashed to slots,
 * and two that share one go undetected. Not thread-safe.
 */
final class Alternations {
  /** After so many turns in a row, the next is expected. */
  private static final int IN_A_ROW = 4;

  /**
   * Then the count restarts. Beside a polling reader, only a lease shows that a writer has become
   * fast enough to use it.
   */
  private static final int IN_A_ROW_MAX = 256;

  /** More queries between two changes cost more than a recall. */
  private static final int UNLEASED_QUERIES_MAX = 16;

  /** Between changes that are further apart a recall does not count. */
  private static final long APART_NANOS_MAX = 250_000_000L;

  /** A new file's creation and one write. After a second write it gets its lease. */
  private static final int EARLY_CHANGES_MAX = 2;

  private static final int SLOTS = 1 << 12;

  private final @Nullable Turn[] last = new Turn[SLOTS];

  /** The last synchronous change of an inode, and what has followed it. */
  private static final class Turn {
    final InodeId inode;
    final SessionId by;
    final long atNanos;
    int inARow;

    /** Whether the previous change was another session's. */
    boolean isOfNewChanger;

    /** Whether another session has queried the inode since. */
    boolean isRead;

    /** Whether the change was one of directory entries. */
    boolean isOfEntries;

    int unleasedQueries;

    /** Of a directory: the inode that this change has created. */
    @Nullable Turn child;

    /** Of a directory: a new file has had more writes than the one that was expected. */
    boolean hasBusyFiles;

    /** Of a new file in such a directory: its changes so far, the creation included. */
    int earlyChanges;

    Turn(InodeId inode, SessionId by, long atNanos) {
      this.inode = inode;
      this.by = by;
      this.atNanos = atNanos;
    }

    boolean isBusyFile() {
      return earlyChanges > EARLY_CHANGES_MAX;
    }

    boolean alternates() {
      return inARow >= IN_A_ROW;
    }
  }

  /** A synchronous change was applied. Returns the inodes that another session will change next. */
  List<InodeId> changed(Change change, long nowNanos) {
    List<InodeId> withheld = new ArrayList<>();
    for (InodeId inode : change.footprint().inodes()) {
      Turn before = recent(inode, nowNanos);
      if (before != null && isEarlyChange(before, change.session())) {
        before.earlyChanges++;
        if (before.isBusyFile()) {
          before.inARow = 0;
        }
        continue;
      }
      Turn turn = begin(inode, change.session(), nowNanos);
      if (before != null && (before.isRead || !before.by.equals(turn.by))) {
        turn.inARow = (before.inARow + 1) % IN_A_ROW_MAX;
        turn.isOfNewChanger = !before.by.equals(turn.by);
        turn.isOfEntries =
            change.footprint().entries().stream()
                .anyMatch(entry -> entry.directory().equals(inode));
        change.footprint().created().forEach(created -> created(created, before, turn));
      }
      if (turn.alternates() && turn.isOfNewChanger) {
        withheld.add(inode);
      }
    }
    return withheld;
  }

  private static boolean isEarlyChange(Turn turn, SessionId by) {
    return turn.earlyChanges > 0 && !turn.isRead && turn.by.equals(by);
  }

  /** A new file is expected to alternate if the directory's previous one was read. */
  private void created(InodeId inode, Turn before, Turn directory) {
    Turn sibling = before.child;
    directory.hasBusyFiles = before.hasBusyFiles || (sibling != null && sibling.isBusyFile());
    Turn child = begin(inode, directory.by, directory.atNanos);
    child.earlyChanges = 1;
    if (directory.alternates() && !directory.hasBusyFiles && sibling != null && sibling.isRead) {
      child.inARow = IN_A_ROW;
    }
    directory.child = child;
  }

  private Turn begin(InodeId inode, SessionId by, long nowNanos) {
    Turn turn = new Turn(inode, by, nowNanos);
    last[slot(inode)] = turn;
    return turn;
  }

  /**
   * A query gets its response. Returns whether to withhold a new read lease. That is never so for a
   * file: a mount fills the kernel's pages only under a lease, and would ask until it has one.
   */
  boolean queried(InodeId inode, SessionId by, long nowNanos) {
    Turn turn = recent(inode, nowNanos);
    if (turn == null) {
      return false;
    }
    boolean isOther = !turn.by.equals(by);
    turn.isRead |= isOther;
    if (!turn.alternates() || !turn.isOfEntries || !(isOther || turn.isOfNewChanger)) {
      return false;
    }
    if (++turn.unleasedQueries > UNLEASED_QUERIES_MAX) {
      turn.inARow = 0;
    }
    return turn.alternates();
  }

  /** Whether one session changes the inode, and another reads it after each change. */
  boolean isReadInTurn(InodeId inode, long nowNanos) {
    Turn turn = recent(inode, nowNanos);
    return turn != null && turn.alternates() && !turn.isOfNewChanger;
  }

  boolean isChangedInTurn(InodeId inode, long nowNanos) {
    Turn turn = recent(inode, nowNanos);
    return turn != null && turn.inARow > 0 && turn.isOfNewChanger;
  }

  void writeLeaseUsed(InodeId inode) {
    Turn turn = of(inode);
    if (turn != null && turn.earlyChanges == 0) { // a new file's is kept for its directory
      last[slot(inode)] = null;
    }
  }

  private @Nullable Turn recent(InodeId inode, long nowNanos) {
    Turn turn = of(inode);
    return turn != null && nowNanos - turn.atNanos < APART_NANOS_MAX ? turn : null;
  }

  private @Nullable Turn of(InodeId inode) {
    Turn there = last[slot(inode)];
    return there != null && there.inode.equals(inode) ? there : null;
  }

  private static int slot(InodeId inode) {
    return (int) inode.value() & (SLOTS - 1); // IDs are consecutive
  }
}
