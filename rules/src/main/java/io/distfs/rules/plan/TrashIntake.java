package io.distfs.rules.plan;

import io.distfs.rules.apply.TrashArrival;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.OrphanRecord;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TrashRecord;
import io.distfs.rules.row.TrashTable;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.TrashChange;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Plans the moves into the trash, in passes over the orphans. Each step may read a newer state. Not
 * thread-safe.
 */
public final class TrashIntake {
  private static final int LINKS_PER_STEP_MAX = 65_536;

  private final Predicate<List<InodeId>> isBlocked;

  /** No orphan below this number is pending; it spares later passes the deleted rows. */
  private long passStart;

  private long position;

  /** Where the last command left off within the orphan at {@link #position}. */
  private TrashChange.@Nullable Step rest;

  private boolean isInPass;
  private boolean foundPending;
  private long reportedAtStart;
  private long passedUpTo;

  /** The next row of hard links to look at; null between two searches. */
  private byte @Nullable [] linkPosition;

  /** Leaves out what would change these inodes, so that it holds up nothing else. */
  public TrashIntake(Predicate<List<InodeId>> isBlocked) {
    this.isBlocked = isBlocked;
  }

  /** A whole pass has offered all orphans up to this number. */
  public long passedUpTo() {
    return passedUpTo;
  }

  /** The next command of this pass; null at its end, after which the next call begins another. */
  public @Nullable TrashChange next(MetaReader reader) {
    long end = new StateFacts(reader).orphansReportedByAll() + 1;
    ArrivalPlan batch = begin(reader, end - 1);
    try (MetaReader.Cursor cursor =
        reader.scan(Table.ORPHAN, Keys.of(Math.min(position, end)), Keys.of(end))) {
      while (!batch.isFull() && cursor.next()) {
        OrphanRecord orphan = OrphanRecord.decode(Keys.numberAt(cursor.key(), 0), cursor.value());
        TrashRecord record = TrashTable.pending(reader, orphan.inode(), orphan.sequence());
        passStart = foundPending ? passStart : orphan.sequence();
        foundPending |= record != null;
        rest =
            record == null
                ? null
                : batch.offer(orphan, record, orphan.sequence() == position ? rest : null);
        position = orphan.sequence() + (rest == null ? 1 : 0);
      }
    }
    TrashChange command = batch.command();
    isInPass = command != null;
    if (command == null) {
      position = passStart;
      rest = null;
      foundPending = false;
      passedUpTo = reportedAtStart;
    }
    return command;
  }

  private ArrivalPlan begin(MetaReader reader, long reported) {
    reportedAtStart = isInPass ? reportedAtStart : reported;

    ArrivalPlan plan = new ArrivalPlan(reader, isBlocked);
    if (!isInPass) {
      plan.offerLastLinks();
    }
    return plan;
  }

  /** Starts a search for the hard links of runs that never removed their directories. */
  public void searchLinks() {
    linkPosition = Keys.tagged(TrashTable.LINK_TAG, 0);
  }

  /** Whether {@link #nextLinks} has more to read. */
  public boolean isSearchingLinks() {
    return linkPosition != null;
  }

  /** Goes on with that search; null if this part has nothing to forget. */
  public @Nullable TrashChange nextLinks(MetaReader reader) {
    byte[] from = Objects.requireNonNull(linkPosition);
    linkPosition = null;
    long now = new StateFacts(reader).lastTime().seconds();
    ArrivalPlan plan = new ArrivalPlan(reader, isBlocked);
    try (MetaReader.Cursor rows =
        reader.scan(Table.TRASH, from, Keys.tagged(TrashTable.LINK_TAG + 1, 0))) {
      for (int read = 0; linkPosition == null && rows.next(); read++) {
        if (plan.isFull() || read == LINKS_PER_STEP_MAX) {
          linkPosition = rows.key();
        } else if (TrashArrival.isAbandoned(TrashRecord.decode(rows.value()), now)) {
          plan.offer(TrashTable.step(TrashChange.Step.Kind.LINK, rows.key()));
        }
      }
    }
    return plan.command();
  }
}
