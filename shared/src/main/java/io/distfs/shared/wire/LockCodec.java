package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.numbered;
import static io.distfs.shared.wire.IdCodec.INODE;
import static io.distfs.shared.wire.IdCodec.SESSION;

import io.distfs.shared.fs.FileLock;
import io.distfs.shared.message.AwaitLock;
import io.distfs.shared.message.AwaitLock.Verdict;
import io.distfs.shared.message.HeldLock;
import io.distfs.shared.message.Mutation.SetLock;
import io.distfs.shared.message.Mutation.UnlockOwner;
import io.distfs.shared.message.WithdrawLock;
import java.util.List;

/** Bytes of locks and of the messages that wait for them. Stateless. */
public final class LockCodec {
  public static final Codec<FileLock> LOCK = LockCodec::lock;
  public static final Codec<HeldLock> HELD =
      io -> new HeldLock(io.field(SESSION, HeldLock::session), io.field(LOCK, HeldLock::lock));

  public static final WireCodec<AwaitLock> AWAIT =
      WireCodec.of("wait for a lock", LockCodec::await);
  public static final WireCodec<Verdict> VERDICT =
      WireCodec.of(
          "verdict on a wait",
          numbered("verdict", 1, List.of(Verdict.FREE, Verdict.WAITING, Verdict.DEADLOCK)));
  public static final WireCodec<WithdrawLock> WITHDRAW =
      WireCodec.of("end of a wait", LockCodec::withdraw);

  private static final Codec<FileLock.Kind> KIND =
      numbered("kind of lock", 1, List.of(FileLock.Kind.FLOCK, FileLock.Kind.RECORD));
  private static final Codec<FileLock.Mode> MODE =
      numbered(
          "mode of lock",
          1,
          List.of(FileLock.Mode.SHARED, FileLock.Mode.EXCLUSIVE, FileLock.Mode.UNLOCK));

  private LockCodec() {}

  private static FileLock lock(FieldIo<FileLock> io) {
    FileLock.Kind kind = io.field(KIND, FileLock::kind);
    FileLock.Mode mode = io.field(MODE, FileLock::mode);
    long start = io.u63("lock start", FileLock::start);
    long end = io.u63("lock end", FileLock::end);
    if (end < start) {
      io.rejectIfReading("lock end: want " + start + " or more, have " + end);
    }
    return new FileLock(kind, mode, start, end, io.i64(FileLock::owner), io.i32(FileLock::pid));
  }

  static SetLock setLock(FieldIo<SetLock> io) {
    return new SetLock(io.field(INODE, SetLock::inode), io.field(LOCK, SetLock::lock));
  }

  static UnlockOwner unlockOwner(FieldIo<UnlockOwner> io) {
    return new UnlockOwner(io.field(INODE, UnlockOwner::inode), io.i64(UnlockOwner::owner));
  }

  private static AwaitLock await(FieldIo<AwaitLock> io) {
    return new AwaitLock(
        io.field(SESSION, AwaitLock::session),
        io.u63("number of the wait", AwaitLock::number),
        io.field(INODE, AwaitLock::inode),
        io.field(LOCK, AwaitLock::lock));
  }

  private static WithdrawLock withdraw(FieldIo<WithdrawLock> io) {
    return new WithdrawLock(
        io.field(SESSION, WithdrawLock::session),
        io.u63("number of the wait", WithdrawLock::number));
  }
}
