package io.distfs.rules.query;

import io.distfs.rules.inode.Protection;
import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.TrashRecord;
import io.distfs.rules.row.TrashState;
import io.distfs.rules.row.TrashTable;
import io.distfs.rules.row.Xattrs;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The directory of the trash that stands for a former directory on one day: {@code
 * /.trash/DAY/FORMER-PATH}. The leader's plan and the state machine resolve it alike.
 *
 * @param existing the deepest directory of that path that exists; the root directory if there is no
 *     trash
 * @param missing the directories to create below it, outermost first
 */
public record TrashPath(InodeId existing, List<Step> missing) {
  public static final Step TRASH_ROOT = ownedByRoot(".trash", 0755);
  private static final Step LOST = ownedByRoot("lost+found", 0700);

  /**
   * Suffixes that are tried in order. Later ones start at the inode number, so a name that is
   * removed all day stays cheap.
   */
  private static final int SUFFIXES_IN_ORDER = 32;

  /** A longer path counts as lost. The trash's root and the day take two levels. */
  private static final int STEPS_MAX = TrashTable.DEPTH_MAX - 2;

  /** So does one with more xattrs than a log entry should copy. */
  private static final int XATTR_BYTES_MAX = 4 << 20;

  /** One directory of the path, with the owner, mode and attributes of {@code original}. */
  public record Step(FileName name, Inode original) {
    /** Whether it stands for a whole path that is not known. */
    public boolean isLost() {
      return equals(LOST);
    }
  }

  /** What a path is resolved from. */
  public record Source(InodeId directory, long day) {
    /** A removed directory stands for itself, so that it appears even if it was empty. */
    public static Source of(Inode removed, TrashRecord record) {
      return new Source(removed.isDirectory() ? removed.id : record.directory(), record.day());
    }
  }

  public static TrashPath resolve(Records records, Source source) {
    Deque<Step> steps = formerPath(records, source.directory());
    steps.addFirst(dayStep(records, source.day()));
    InodeId at = TrashState.of(records.reader()).rootIn(records);
    if (at == null) {
      steps.addFirst(TRASH_ROOT);
      return new TrashPath(InodeId.ROOT, List.copyOf(steps));
    }
    while (!steps.isEmpty()) {
      InodeId next = reusable(records, at, steps.getFirst());
      if (next == null) {
        break;
      }
      at = next;
      steps.removeFirst();
    }
    return new TrashPath(at, List.copyOf(steps));
  }

  /** A day's directory stands for the root of the filesystem. */
  public static Step dayStep(Records records, long day) {
    return new Step(FileName.of(Timestamp.dateOf(day)), records.require(InodeId.ROOT));
  }

  /**
   * A removed directory is pending for as long as its entries are, and so still has its name. One
   * replaced by a rename has none.
   */
  public static Deque<Step> formerPath(Records records, InodeId directory) {
    Deque<Step> steps = new ArrayDeque<>();
    InodeId at = directory;
    long xattrBytes = 0;
    while (!at.equals(InodeId.ROOT)) {
      Inode inode = records.inode(at);
      FileName name = inode == null ? null : nameOf(records, inode);
      xattrBytes += inode == null ? 0 : inode.xattrBytes;
      if (inode == null
          || name == null
          || xattrBytes > XATTR_BYTES_MAX
          || steps.size() == STEPS_MAX) {
        return new ArrayDeque<>(List.of(LOST));
      }
      steps.addFirst(new Step(name, inode));
      at = new InodeId(inode.parent);
    }
    return steps;
  }

  private static @Nullable FileName nameOf(Records records, Inode directory) {
    if (directory.nlink == 0) {
      TrashRecord record =
          TrashTable.pending(records.reader(), directory.id, directory.orphanSequence);
      return record == null ? null : record.name();
    }
    Dentry entry = records.entryAt(new InodeId(directory.parent), directory.parentCookie);
    return entry == null ? null : entry.name();
  }

  private static @Nullable InodeId reusable(Records records, InodeId parent, Step step) {
    for (int attempt = 0; ; attempt++) {
      FileName name = candidate(step.name(), step.original().id, attempt);
      Dentry entry = records.dentry(parent, name);
      if (entry == null) {
        return null;
      }
      if (grantsSameAccess(records, records.require(entry.inode()), step.original())) {
        return entry.inode();
      }
    }
  }

  /** Otherwise a user could reach in the trash what was out of reach before. */
  public static boolean grantsSameAccess(Records records, Inode one, Inode other) {
    return one.mode == other.mode
        && one.uid == other.uid
        && one.gid == other.gid
        && Protection.isChangeable(one.flags)
        && Objects.equals(
            Xattrs.get(records, one, AccessListNames.ACCESS),
            Xattrs.get(records, other, AccessListNames.ACCESS));
  }

  /** The first of NAME, NAME.~1~, NAME.~2~ and so on that the directory does not have. */
  public static FileName freeName(
      Records records, InodeId directory, FileName name, InodeId inode) {
    for (int attempt = 0; ; attempt++) {
      FileName candidate = candidate(name, inode, attempt);
      if (records.dentry(directory, candidate) == null) {
        return candidate;
      }
    }
  }

  /** A name without the number that {@link #freeName} may have added. */
  static FileName withoutSuffix(FileName name) {
    String plain =
        new String(name.bytes(), StandardCharsets.ISO_8859_1)
            .replaceFirst("(?<=[^.])\\.~\\d+~$", "");
    return FileName.of(plain.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static FileName candidate(FileName name, InodeId inode, int attempt) {
    if (attempt == 0) {
      return name;
    }
    long number = attempt <= SUFFIXES_IN_ORDER ? attempt : inode.value() + attempt;
    byte[] suffix = (".~" + number + "~").getBytes(StandardCharsets.US_ASCII);
    int length = Math.min(name.length(), FileName.BYTES_MAX - suffix.length);
    while (length > 0 && length < name.length() && (name.byteAt(length) & 0xC0) == 0x80) {
      length--; // not within a UTF-8 sequence
    }
    return FileName.of(
        ByteBuffer.allocate(length + suffix.length)
            .put(name.bytes(), 0, length)
            .put(suffix)
            .array());
  }

  private static Step ownedByRoot(String name, int permissions) {
    Inode template = new Inode(new InodeId(0));
    template.mode = FileType.DIRECTORY.modeBits() | permissions;
    return new Step(FileName.of(name), template);
  }
}
