package io.distfs.rules.row;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.TrashChange;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The trash's row in {@link Table#META}. Absent until {@code trash} is first set, so that other
 * filesystems pay nothing. Immutable.
 *
 * @param root the inode number of {@code /.trash}; 0 before it is created
 * @param rootCookie that of its entry in the root directory
 * @param pending removed inodes that are not in the trash yet
 * @param request the latest request to empty it
 */
public record TrashState(long root, long rootCookie, long pending, EmptyRequest request) {
  static final TrashState INITIAL = new TrashState(0, 0, 0, new EmptyRequest(0, 0, 0, false));

  private static final int VERSION = 1;
  private static final int VERSION_WITH_PART = 2;
  private static final int BYTES = 6 * Long.BYTES + 1;

  /**
   * What {@code distfs trash empty} asked for.
   *
   * @param sequence the newest orphan at the time: whatever a mount's clock says, later removals
   *     are kept
   * @param untilSeconds the latest time of removal that it covers
   * @param open whether the leader has yet to finish it
   * @param part null for the whole trash
   */
  public record EmptyRequest(
      long number, long sequence, long untilSeconds, boolean open, @Nullable Part part) {
    public EmptyRequest(long number, long sequence, long untilSeconds, boolean open) {
      this(number, sequence, untilSeconds, open, null);
    }

    /** Whether it covers a removal, wherever and whose that is. */
    public boolean covers(TrashRecord removal) {
      return part == null && isOldEnough(removal);
    }

    public boolean isOldEnough(TrashRecord removal) {
      return removal.sequence() <= sequence && removal.removedSeconds() <= untilSeconds;
    }
  }

  /** See {@link TrashChange.EmptyPart}. */
  public record Part(InodeId directory, long owner) {
    public boolean includesOwner(Inode inode) {
      return owner == Integer.toUnsignedLong(inode.uid);
    }
  }

  /** Null if the trash was never enabled. */
  public static @Nullable TrashState read(MetaReader reader) {
    byte[] value = reader.get(Table.META, Keys.META_TRASH);
    return value == null ? null : decode(value);
  }

  public static TrashState of(MetaReader reader) {
    return Objects.requireNonNullElse(read(reader), INITIAL);
  }

  public static void update(MetaTransaction transaction, UnaryOperator<TrashState> change) {
    transaction.put(Table.META, Keys.META_TRASH, change.apply(of(transaction)).encode());
  }

  /**
   * The trash's root directory; null if there is none. Once renamed, it is an ordinary directory,
   * where nothing expires.
   */
  public @Nullable InodeId rootIn(Records records) {
    Inode inode = root == 0 ? null : records.inode(new InodeId(root));
    return inode != null && inode.parent == InodeId.ROOT.value() && inode.parentCookie == rootCookie
        ? inode.id
        : null;
  }

  /** Whether an inode's primary entry lies in the trash. */
  public static boolean holds(Records records, Inode inode) {
    InodeId root = of(records.reader()).rootIn(records);
    return root != null && inode.parent != 0 && records.isWithin(inode, root);
  }

  public TrashState withRoot(Inode directory) {
    return new TrashState(directory.id.value(), directory.parentCookie, pending, request);
  }

  TrashState plusPending(int change) {
    return new TrashState(root, rootCookie, pending + change, request);
  }

  public TrashState withRequest(EmptyRequest next) {
    return new TrashState(root, rootCookie, pending, next);
  }

  public byte[] encode() {
    Part part = request.part();
    ValueWriter out =
        new ValueWriter(part == null ? VERSION : VERSION_WITH_PART, BYTES)
            .i64(root)
            .i64(rootCookie)
            .i64(pending)
            .i64(request.number())
            .i64(request.sequence())
            .i64(request.untilSeconds())
            .u8(request.open() ? 1 : 0);
    if (part != null) {
      out.i64(part.directory().value()).i64(part.owner());
    }
    return out.toBytes();
  }

  public static TrashState decode(byte[] value) {
    boolean hasPart = value.length > 0 && value[0] == VERSION_WITH_PART;
    ValueReader in = new ValueReader("trash state", hasPart ? VERSION_WITH_PART : VERSION, value);
    TrashState state =
        new TrashState(
            in.i64(),
            in.i64(),
            in.i64(),
            new EmptyRequest(
                in.i64(),
                in.i64(),
                in.i64(),
                in.u8() != 0,
                hasPart ? new Part(new InodeId(in.i64()), in.i64()) : null));
    in.end();
    return state;
  }
}
