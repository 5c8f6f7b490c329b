package io.distfs.rules.inode;

import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.AttributeChange.TimeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * What becomes of attributes by chmod(2), chown(2) and utimensat(2), where that is certain.
 * Stateless.
 */
public final class NewAttributes {
  private static final int SET_IDS = 06000;
  private static final int PERMISSIONS = 07777;

  private NewAttributes() {}

  /**
   * Whether the servers will carry a change out to the letter: not where set-id bits make a mode
   * something else than was asked for, nor what only the superuser may. File capabilities, which a
   * new owner or size removes, are for the caller to rule out.
   */
  public static boolean areCertain(Attributes known, AttributeChange change, Credentials who) {
    Integer mode = change.mode();
    boolean owns = change.uid() != null || change.gid() != null;
    boolean sets = mode != null || owns || change.atime() != null || change.mtime() != null;
    return sets
        && change.size() == null
        && isPlain(known)
        && (mode == null || ((mode & SET_IDS) == 0 && known.type() != FileType.SYMLINK))
        && (who.isRoot() || (!owns && who.uid() == known.uid()));
  }

  /** As {@link #areCertain} of a truncation, with which the kernel may set the time to now. */
  public static boolean isCertainCut(Attributes known, AttributeChange change) {
    Long size = change.size();
    return size != null
        && size >= 0
        && isPlain(known)
        && change.mode() == null
        && change.uid() == null
        && change.gid() == null
        && change.atime() == null
        && !(change.mtime() instanceof TimeChange.At);
  }

  /** Whether it has a name, and neither flags nor set-id bits decide about it. */
  private static boolean isPlain(Attributes known) {
    return Protection.isChangeable(known.flags())
        && known.nlink() > 0
        && (known.mode() & SET_IDS) == 0;
  }

  /** The attributes after such a change at that time. */
  public static Attributes after(Attributes known, AttributeChange change, Timestamp now) {
    Integer mode = change.mode();
    Integer uid = change.uid();
    Integer gid = change.gid();
    Attributes.Times times = known.times();
    Timestamp atime = time(change.atime(), times.atime(), now);
    Timestamp mtime = time(change.mtime(), times.mtime(), now);
    return known
        .next(known.nlink(), new Attributes.Times(atime, mtime, now, times.btime()))
        .withOwner(
            mode == null ? known.mode() : (known.mode() & ~PERMISSIONS) | (mode & PERMISSIONS),
            uid == null ? known.uid() : uid,
            gid == null ? known.gid() : gid);
  }

  private static Timestamp time(@Nullable TimeChange change, Timestamp old, Timestamp now) {
    return switch (change) {
      case null -> old;
      case TimeChange.Now _ -> now;
      case TimeChange.At at -> at.time();
    };
  }
}
