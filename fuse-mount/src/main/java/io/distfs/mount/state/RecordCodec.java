package io.distfs.mount.state;

import io.distfs.client.journal.ReplayRecord;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.wire.LockCodec;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A {@link StateRecord} as a tag and its fields, in the order of their declaration. Stateless. */
final class RecordCodec implements RecordSlots.Format {
  private static final int SESSION = 1;
  private static final int FILE_HANDLE = 2;
  private static final int DIRECTORY_HANDLE = 3;
  private static final int LOCK_OWNER = 4;
  private static final int LOST_LOCKS = 5;
  private static final int DELEGATION = 6;
  private static final int DIRTY = 7;
  private static final int ERRORS = 8;
  private static final int ERROR_CURSOR = 9;
  private static final int LOSS_CURSOR = 10;
  private static final int FENCE = 11;
  private static final int UNSAVED_LINE = 12;
  private static final int SNAPSHOT_HASH = 13;
  private static final int DIRECTORY_NODE = 14;
  private static final int REQUEST = 15;
  private static final int REMEMBERED = 16;

  private static final InodeId NO_INODE = new InodeId(0);
  private static final int LINE_CHARACTERS_MAX = 300;

  private static final int FIXED_BYTES_MAX = 52;
  private static final int REQUEST_BYTES_MAX = 108;
  private static final int VARIABLE_BYTES_MAX = 1276;

  /** The most that any record with this one's key takes: a daemon of 0.4.0 moves no record. */
  @Override
  public int slotBytes(StateRecord record, int encodedBytes) {
    return switch (record) {
      case StateRecord.Delegation _, StateRecord.UnsavedLine _ -> VARIABLE_BYTES_MAX;
      case StateRecord.Request _ -> REQUEST_BYTES_MAX;
      default -> FIXED_BYTES_MAX;
    };
  }

  @Override
  public void write(WireWriter out, StateRecord record) {
    switch (record) {
      case ReplayRecord other ->
          throw new IllegalArgumentException("not for these slots: " + other);
      case StateRecord.Session session -> {
        out.u8(SESSION);
        out.i64(session.id().value());
        out.uuid(session.nonce());
        out.i64(session.nextSequence());
        out.flag(session.mayHaveLeases());
      }
      case StateRecord.FileHandle file -> {
        out.u8(FILE_HANDLE);
        out.i64(file.handle());
        out.i64(file.request());
        write(out, file.open());
      }
      case StateRecord.DirectoryHandle directory -> {
        out.u8(DIRECTORY_HANDLE);
        out.i64(directory.handle());
        out.i64(directory.request());
        out.i64(directory.inode().value());
      }
      case StateRecord.LockOwner owner -> {
        out.u8(LOCK_OWNER);
        out.i64(owner.session().value());
        out.i64(owner.inode().value());
        out.i64(owner.open());
        out.flag(owner.kind() == FileLock.Kind.FLOCK);
        out.i64(owner.owner());
        out.flag(owner.isInUse());
      }
      case StateRecord.LostLocks lost -> {
        out.u8(LOST_LOCKS);
        out.i64(lost.inode().value());
        out.i64(lost.lastOpen());
      }
      case StateRecord.Delegation delegation -> {
        out.u8(DELEGATION);
        out.i64(delegation.session().value());
        write(out, delegation.end());
      }
      case StateRecord.Dirty dirty -> {
        out.u8(DIRTY);
        out.i64(dirty.inode().value());
        out.flag(dirty.isFile());
        out.i64(Objects.requireNonNullElse(dirty.directory(), NO_INODE).value());
      }
      case StateRecord.Errors errors -> {
        out.u8(ERRORS);
        out.i64(errors.inode().value());
        out.i64(errors.count());
        out.i32(errors.last().number());
        out.flag(errors.isReported());
      }
      case StateRecord.ErrorCursor cursor -> {
        out.u8(ERROR_CURSOR);
        out.i64(cursor.open());
        out.i64(cursor.fsync());
        out.i64(cursor.close());
        out.i64(cursor.write());
        out.i64(cursor.release());
      }
      case StateRecord.LossCursor cursor -> {
        out.u8(LOSS_CURSOR);
        out.i64(cursor.inode().value());
        out.i64(cursor.open());
        out.i64(cursor.seen());
      }
      case StateRecord.Fence fence -> {
        out.u8(FENCE);
        out.i64(fence.inode().value());
        out.flag(fence.isOfSync());
      }
      case StateRecord.UnsavedLine line -> {
        out.u8(UNSAVED_LINE);
        out.i32(line.index());
        out.text("line", shortened(line.text()));
      }
      case StateRecord.SnapshotHash snapshot -> {
        out.u8(SNAPSHOT_HASH);
        out.i32(snapshot.slot());
        out.i64(snapshot.hash());
      }
      case StateRecord.DirectoryNode node -> {
        out.u8(DIRECTORY_NODE);
        out.i64(node.id());
        out.i64(node.parent());
      }
      case StateRecord.Remembered command -> {
        out.u8(REMEMBERED);
        out.i64(command.sequence());
      }
      case StateRecord.Request request -> {
        out.u8(REQUEST);
        out.i64(request.unique());
        write(out, request.head());
      }
    }
  }

  private static void write(WireWriter out, StateRecord.Open open) {
    out.i64(open.inode().value());
    out.i64(open.number());
    out.i32(open.flags());
    out.flag(open.onlyAppends());
    out.flag(open.wasLive());
    out.i64(Objects.requireNonNullElse(open.directory(), NO_INODE).value());
  }

  private static void write(WireWriter out, DelegationChange.Return end) {
    out.i64(end.inode().value());
    out.i64(end.id());
    out.u8(end.locks().size());
    end.locks().forEach(lock -> LockCodec.LOCK.write(out, lock));
  }

  private static void write(WireWriter out, ByteString bytes) {
    out.u16(bytes.length());
    out.raw(ByteBuffer.wrap(bytes.toByteArray()));
  }

  /** The end of a line says what was lost. */
  private static String shortened(String line) {
    return line.codePointCount(0, line.length()) <= LINE_CHARACTERS_MAX
        ? line
        : "..." + line.substring(line.offsetByCodePoints(line.length(), -LINE_CHARACTERS_MAX));
  }

  @Override
  public StateRecord damagedSlot(int slot) {
    throw new FsException(Errno.EBADMSG, "the mount state has a damaged slot at " + slot);
  }

  @Override
  public StateRecord read(ByteBuffer copy, int slot) {
    WireReader in = new WireReader("mount state", copy);
    int tag = in.u8();
    return switch (tag) {
      case SESSION ->
          new StateRecord.Session(
              new SessionId(in.i64()), in.uuid(), in.i64(), in.flag("mayHaveLeases"));
      case FILE_HANDLE -> new StateRecord.FileHandle(in.i64(), in.i64(), open(in));
      case DIRECTORY_HANDLE -> new StateRecord.DirectoryHandle(in.i64(), in.i64(), inode(in));
      case LOCK_OWNER ->
          new StateRecord.LockOwner(
              new SessionId(in.i64()),
              inode(in),
              in.i64(),
              in.flag("flock") ? FileLock.Kind.FLOCK : FileLock.Kind.RECORD,
              in.i64(),
              in.flag("isInUse"));
      case LOST_LOCKS -> new StateRecord.LostLocks(inode(in), in.i64());
      case DELEGATION -> new StateRecord.Delegation(new SessionId(in.i64()), delegationEnd(in));
      case DIRTY -> new StateRecord.Dirty(inode(in), in.flag("isFile"), optionalInode(in));
      case ERRORS ->
          new StateRecord.Errors(inode(in), in.i64(), Errno.of(in.i32()), in.flag("isReported"));
      case ERROR_CURSOR ->
          new StateRecord.ErrorCursor(in.i64(), in.i64(), in.i64(), in.i64(), in.i64());
      case LOSS_CURSOR -> new StateRecord.LossCursor(inode(in), in.i64(), in.i64());
      case FENCE -> new StateRecord.Fence(inode(in), in.flag("isOfSync"));
      case UNSAVED_LINE -> new StateRecord.UnsavedLine(in.i32(), in.text("line"));
      case SNAPSHOT_HASH -> new StateRecord.SnapshotHash(in.i32(), in.i64());
      case DIRECTORY_NODE -> new StateRecord.DirectoryNode(in.i64(), in.i64());
      case REQUEST -> new StateRecord.Request(in.i64(), ByteString.wrap(in.raw(in.u16())));
      case REMEMBERED -> new StateRecord.Remembered(in.i64());
      default -> throw in.unknown("record", tag);
    };
  }

  private static InodeId inode(WireReader in) {
    return new InodeId(in.i64());
  }

  private static @Nullable InodeId optionalInode(WireReader in) {
    InodeId inode = inode(in);
    return inode.equals(NO_INODE) ? null : inode;
  }

  private static StateRecord.Open open(WireReader in) {
    return new StateRecord.Open(
        inode(in),
        in.i64(),
        in.i32(),
        in.flag("onlyAppends"),
        in.flag("wasLive"),
        optionalInode(in));
  }

  private static DelegationChange.Return delegationEnd(WireReader in) {
    return new DelegationChange.Return(
        inode(in),
        in.i64(),
        IntStream.range(0, in.u8()).mapToObj(_ -> LockCodec.LOCK.read(in)).toList());
  }
}
