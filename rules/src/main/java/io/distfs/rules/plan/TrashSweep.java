package io.distfs.rules.plan;

import io.distfs.rules.inode.Protection;
import io.distfs.rules.row.Containment;
import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.DentryCodec;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TrashRecord;
import io.distfs.rules.row.TrashState;
import io.distfs.rules.row.TrashTable;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.TrashChange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One depth-first pass over the trash that plans the purge of what is due. Each step may read a
 * newer state, and memory is bounded by the depth. Not thread-safe.
 *
 * <p>All in a tree counts as removed when its top was, so that no purge leaves half of one.
 */
public final class TrashSweep {
  /** Nothing is purged before its time. */
  public static final long NOTHING_EARLY = 0;

  private static final int VISITS_MAX = 4_096;

  private final long today;
  private final long purgedSequence;
  private final TrashState.EmptyRequest request;
  private final Predicate<List<InodeId>> isBlocked;
  private final Deque<Frame> path = new ArrayDeque<>();
  private final List<TrashChange.Item> items = new ArrayList<>();
  private final Set<InodeId> directories = new LinkedHashSet<>();
  private @Nullable TrashSurvey survey;

  /** A directory that is being listed. */
  private static final class Frame {
    private final InodeId id;

    /** The removal of its files, if it lies in a tree. */
    private final @Nullable TrashRecord tree;

    /** Whether it holds removals from the directory of a request to empty a part. */
    private final boolean isInPart;

    /** Its own entry; null once it is known to stay. */
    private TrashChange.@Nullable Item item;

    private long cookie;

    Frame(InodeId id, @Nullable TrashRecord tree, boolean isInPart) {
      this.id = id;
      this.tree = tree;
      this.isInPart = isInPart;
    }
  }

  /**
   * A pass for what has expired, and what an open request to empty the trash covers.
   *
   * @param purgedSequence removals up to this orphan number go too; or {@link #NOTHING_EARLY}
   * @param isBlocked what would change these inodes stays, so that it holds up nothing else
   */
  public TrashSweep(
      MetaReader reader, long nowSeconds, long purgedSequence, Predicate<List<InodeId>> isBlocked) {
    TrashState state = TrashState.of(reader);
    this.today = TrashRecord.dayOf(nowSeconds);
    this.purgedSequence = purgedSequence;
    this.request = state.request();
    this.isBlocked = isBlocked;
    InodeId root = state.rootIn(new Records(reader));
    if (root != null) {
      path.add(new Frame(root, null, isPart(InodeId.ROOT)));
    }
  }

  /** Shows it the files that stay, and ends the pass after the first day that gives it enough. */
  public void feed(TrashSurvey fed) {
    survey = fed;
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

  /** Visits further entries. The command has no items if none of them is due. */
  public TrashChange.Purge next(MetaReader reader) {
    items.clear();
    directories.clear();
    Records records = new Records(reader);
    Containment containment = new Containment(reader);
    for (int visits = 0; visits < VISITS_MAX && !isDone() && hasSpace(); visits++) {
      Frame frame = path.getLast();
      Dentry entry = entryAfter(reader, frame);
      if (entry == null) {
        path.removeLast();
        settle(frame.item);
        if (path.size() == 1 && survey != null && survey.isEnough()) {
          path.clear();
        }
      } else {
        frame.cookie = entry.cookie();
        visit(records, containment, frame, entry);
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

  private void visit(Records records, Containment containment, Frame holder, Dentry entry) {
    Inode inode = records.require(entry.inode());
    if (!Protection.isChangeable(inode.flags)
        || (inode.isDirectory() && path.size() == TrashTable.DEPTH_MAX)) {
      settle(null);
      return;
    }
    TrashRecord record = removal(records, holder, inode);
    boolean isPath = record != null && record.kind() == TrashRecord.Kind.PATH;
    boolean isInPart =
        holder.isInPart || (record != null && isPath && isPart(record.origin().inode()));
    TrashChange.Item due =
        isPath || isDue(inode, record, isInPart)
            ? new TrashChange.Item(holder.id, entry.name(), inode.id)
            : null;
    if (inode.isDirectory()) {
      boolean isTree = record != null && record.kind() == TrashRecord.Kind.TREE;
      path.add(new Frame(inode.id, isTree ? record : null, isInPart));
      path.getLast().item = due;
      return;
    }
    settle(due);
    if (due == null && record != null && survey != null) {
      survey.add(records, containment, inode, record);
    }
  }

  /** A file in a tree may be a hard link with another removal's record; the longer period holds. */
  private static @Nullable TrashRecord removal(Records records, Frame holder, Inode inode) {
    TrashRecord own = TrashTable.record(records.reader(), inode.id);
    if (holder.tree != null
        && !inode.isDirectory()
        && (own == null || own.days() <= holder.tree.days())) {
      return holder.tree;
    }
    return own == null || holder.tree == null ? own : own.at(holder.tree);
  }

  private boolean isPart(InodeId directory) {
    return request.part() != null && request.part().directory().equals(directory);
  }

  /** What a user has put into the trash has no period, and goes only on request. */
  private boolean isDue(Inode inode, @Nullable TrashRecord record, boolean isInPart) {
    TrashState.Part part = request.part();
    boolean isAsked = request.open() && (part == null || (isInPart && part.includesOwner(inode)));
    if (record == null) {
      return isAsked && inode.ctime.seconds() <= request.untilSeconds();
    }
    return record.lastDay() < today
        || record.sequence() <= purgedSequence
        || (isAsked && request.isOldEnough(record));
  }

  /**
   * Purges an entry of the current directory; null stands for one that stays, and so keeps the
   * directory.
   */
  private void settle(TrashChange.@Nullable Item due) {
    if (due != null
        && !isBlocked.test(
            Stream.concat(path.stream().map(frame -> frame.id), Stream.of(due.inode())).toList())) {
      items.add(due);
      path.forEach(frame -> directories.add(frame.id));
    } else if (!path.isEmpty()) {
      path.getLast().item = null;
    }
  }
}
