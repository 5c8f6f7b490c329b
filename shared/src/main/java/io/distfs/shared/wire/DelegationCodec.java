package io.distfs.shared.wire;

import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.DelegationChange;
import java.util.List;

/** Bytes of a {@link DelegationChange}: the inode, a tag, and the other fields. Stateless. */
final class DelegationCodec {
  private static final int ACQUIRE = 1;
  private static final int RETURN = 2;
  private static final int REVOKE = 3;
  private static final int SURRENDER = 4;
  private static final int LOCK_BYTES = 30;
  private static final String ID = "delegation ID";

  private DelegationCodec() {}

  static void write(WireWriter writer, DelegationChange change) {
    IdCodec.write(writer, change.inode());
    switch (change) {
      case DelegationChange.Acquire acquire ->
          write(writer, ACQUIRE, acquire.id(), acquire.locks());
      case DelegationChange.Return back -> write(writer, RETURN, back.id(), back.locks());
      case DelegationChange.Revoke _ -> writer.u8(REVOKE);
      case DelegationChange.Surrender surrender -> {
        writer.u8(SURRENDER);
        writer.u63(ID, surrender.id());
        IdCodec.write(writer, surrender.session());
        writer.flag(surrender.hadLocks());
      }
    }
  }

  private static void write(WireWriter writer, int tag, long id, List<FileLock> locks) {
    writer.u8(tag);
    writer.u63(ID, id);
    writer.count16("locks", locks.size(), DelegationChange.LOCKS_MAX);
    locks.forEach(lock -> LockCodec.write(writer, lock));
  }

  static DelegationChange read(WireReader reader) {
    InodeId inode = IdCodec.readInode(reader);
    int tag = reader.u8();
    return switch (tag) {
      case ACQUIRE -> new DelegationChange.Acquire(inode, reader.u63(ID), readLocks(reader));
      case RETURN -> new DelegationChange.Return(inode, reader.u63(ID), readLocks(reader));
      case REVOKE -> new DelegationChange.Revoke(inode);
      case SURRENDER ->
          new DelegationChange.Surrender(
              inode, reader.u63(ID), IdCodec.readSession(reader), reader.flag("had locks"));
      default -> throw reader.unknown("change of a delegation", tag);
    };
  }

  private static List<FileLock> readLocks(WireReader reader) {
    int count = reader.count16("locks", DelegationChange.LOCKS_MAX, LOCK_BYTES);
    return Decoding.readAll(reader, count, LockCodec::read);
  }
}
