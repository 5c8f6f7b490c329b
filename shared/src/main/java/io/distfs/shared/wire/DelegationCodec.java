package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.list16;

import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.Mutation.Delegation;
import java.util.List;

/**
 * Bytes of a {@link DelegationChange}: the inode, a tag, and the other fields. The inode in front
 * keeps it from being a {@link Union}. Stateless.
 */
final class DelegationCodec {
  private static final int ACQUIRE = 1;
  private static final int RETURN = 2;
  private static final int REVOKE = 3;
  private static final int SURRENDER = 4;
  private static final String ID = "delegation ID";

  private static final Codec<List<FileLock>> LOCKS =
      list16("locks", DelegationChange.LOCKS_MAX, LockCodec.LOCK);
  private static final Codec<DelegationChange> CHANGE =
      Codec.of(DelegationCodec::write, DelegationCodec::read);

  private DelegationCodec() {}

  static Delegation delegation(FieldIo<Delegation> io) {
    return new Delegation(io.field(CHANGE, Delegation::change));
  }

  private static void write(WireWriter writer, DelegationChange change) {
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
    LOCKS.write(writer, locks);
  }

  private static DelegationChange read(WireReader reader) {
    InodeId inode = IdCodec.readInode(reader);
    int tag = reader.u8();
    return switch (tag) {
      case ACQUIRE -> new DelegationChange.Acquire(inode, reader.u63(ID), LOCKS.read(reader));
      case RETURN -> new DelegationChange.Return(inode, reader.u63(ID), LOCKS.read(reader));
      case REVOKE -> new DelegationChange.Revoke(inode);
      case SURRENDER ->
          new DelegationChange.Surrender(
              inode, reader.u63(ID), IdCodec.readSession(reader), reader.flag("had locks"));
      default -> throw reader.unknown("change of a delegation", tag);
    };
  }
}
