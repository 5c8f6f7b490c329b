package io.distfs.server.namespace;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.TrashChange;
import io.distfs.shared.rules.Protection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One depth-first pass over the trash that plans the purge of what is due. Each step may read a
 * newer state, and memory is bounded by the depth. Not thread-safe.
 */
public final class TrashSweep {
  /** No day is purged before its time. */
  public static final long NO_DAY = Long.MIN_VALUE;

  private static final int VISITS_MAX = 4_096;

  private final long today;
  private final long purgedDay;
  private final TrashState.EmptyRequest request;
  private final Deque<Frame> path = new ArrayDeque<>();
  private final List<TrashChange.Item> items = new ArrayList<>();
  private final Set<InodeId> directories = new LinkedHashSet<>();
  private long oldestDay = NO_DAY;

  /** A directory that is being listed. */
  private static final class Frame {
    private final InodeId id;

    /** Its own entry; null once it is known to stay. */
    private TrashChange.@Nullable Item item;

    private long cookie;

    Frame(InodeId id, TrashChange.@Nullable Item item) {
      this.id = id;
      this.item = item;
    }
  }

  /**
   * A pass for what has expired, and what an open request to empty the trash covers.
   *
   * @param purgedDay what was removed up to this day since the epoch goes too; or {@link #NO_DAY}
   */
  public TrashSweep(MetaReader reader, long nowSeconds, long purgedDay) {
    TrashState state = TrashState.of(reader);
    this.today = TrashRecord.dayOf(nowSeconds);
    this.purgedDay = purgedDay;
    this.request = state.request();
    InodeId root = state.rootIn(new Records(reader));
    if (root != null) {
      path.add(new Frame(root, null));
    }
  }

  /** Whether the pass has seen everything. */
  public boolean isDone() {
    return path.isEmpty();
  }

  /** Whether more may have expired by this time than the pass purges. */
  public boolean isOutdated(long nowSeconds) {
    return TrashRecord.dayOf(nowSeconds) != today;
  }

  /** The request to empty the trash as it was when the pass began. */
  public TrashState.EmptyRequest request() {
    return request;
  }

  /**
   * The earliest day with a file that could be purged and was not due; {@link #NO_DAY} if there was
   * none.
   */
  public long oldestDay() {
    return oldestDay;
  }

  /** Visits further entries. The command has no items if none of them is due. */
  public TrashChange.Purge next(MetaReader reader) {
    items.clear();
    directories.clear();
    Records records = new Records(reader);
    for (int visits = 0; visits < VISITS_MAX && !isDone() && hasSpace(); visits++) {
      Frame frame = path.getLast();
      Dentry entry = entryAfter(reader, frame);
      if (entry == null) {
        path.removeLast();
        settle(frame.item);
      } else {
        frame.cookie = entry.cookie();
        visit(records, frame.id, entry);
      }
    }
    return new TrashChange.Purge(items, List.copyOf(directories));
  }

  private boolean hasSpace() {
    return items.size() < TrashChange.ITEMS_MAX
        && directories.size() + path.size() <= TrashChange.DIRECTORIES_MAX;
  }

  private static @Nullable Dentry entryAfter(MetaReader reader, Frame frame) {
    try (MetaReader.Cursor cursor =
        reader.scan(Table.COOKIE, Keys.cookie(frame.id, frame.cookie + 1), Keys.after(frame.id))) {
      return cursor.next()
          ? DentryCodec.decodeCookie(Keys.numberAt(cursor.key(), Long.BYTES), cursor.value())
          : null;
    }
  }

  private void visit(Records records, InodeId directory, Dentry entry) {
    Inode inode = NamespaceReader.inode(records, entry.inode());
    if (!Protection.isChangeable(inode.flags)
        || (inode.isDirectory() && path.size() == TrashRule.DEPTH_MAX)) {
      settle(null);
      return;
    }
    TrashRecord record = TrashTable.record(records.reader(), inode.id);
    TrashChange.Item due =
        isDue(inode, record) ? new TrashChange.Item(directory, entry.name(), inode.id) : null;
    if (inode.isDirectory()) {
      path.add(new Frame(inode.id, due));
      return;
    }
    settle(due);
    if (due == null && record != null && (oldestDay == NO_DAY || record.day() < oldestDay)) {
      oldestDay = record.day();
    }
  }

  /** What a user has put into the trash has no period, and goes only on request. */
  private boolean isDue(Inode inode, @Nullable TrashRecord record) {
    if (record == null) {
      return request.open() && inode.ctime.seconds() <= request.untilSeconds();
    }
    return record.lastDay() < today
        || record.day() <= purgedDay
        || (request.open() && request.covers(record));
  }

  /**
   * Purges an entry of the current directory; null stands for one that stays, and so keeps the
   * directory.
   */
  private void settle(TrashChange.@Nullable Item due) {
    if (due != null) {
      items.add(due);
      path.forEach(frame -> directories.add(frame.id));
    } else if (!path.isEmpty()) {
      path.getLast().item = null;
    }
  }
}
