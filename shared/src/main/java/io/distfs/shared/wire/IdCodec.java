package io.distfs.shared.wire;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Bytes of identifiers. Stateless. */
public final class IdCodec {
  public static final Codec<InodeId> INODE = Codec.of(IdCodec::write, IdCodec::readInode);
  public static final Codec<SessionId> SESSION = Codec.of(IdCodec::write, IdCodec::readSession);
  public static final Codec<ServerId> SERVER = Codec.of(IdCodec::write, IdCodec::readServer);
  static final Codec<BlockId> BLOCK = Codec.of(IdCodec::write, IdCodec::readBlock);
  static final Codec<ClusterId> CLUSTER = io -> new ClusterId(io.uuid(ClusterId::value));
  static final Codec<ByteString> SHA256 = Codecs.fixedBytes(KeyId.BYTES);
  static final Codec<KeyId> KEY = io -> new KeyId(io.field(SHA256, KeyId::sha256));

  /** The servers of one block. */
  static final Codec<List<ServerId>> REPLICAS =
      Codecs.list8("servers", BlockInfo.REPLICAS_MAX, SERVER);

  private static final int NO_SERVER = 0;

  private IdCodec() {}

  /** Writes an inode's id. */
  public static void write(WireWriter writer, InodeId inode) {
    writer.i64(inode.value());
  }

  /** Reads an inode's id. */
  public static InodeId readInode(WireReader reader) {
    return new InodeId(reader.i64());
  }

  /** Writes a block's id. */
  public static void write(WireWriter writer, BlockId block) {
    writer.i64(block.value());
  }

  /** Reads a block's id. */
  public static BlockId readBlock(WireReader reader) {
    return new BlockId(reader.i64());
  }

  /** Writes a session's id. */
  public static void write(WireWriter writer, SessionId session) {
    writer.i64(session.value());
  }

  /** Reads a session's id. */
  public static SessionId readSession(WireReader reader) {
    return new SessionId(reader.i64());
  }

  /** Writes a server's id. */
  public static void write(WireWriter writer, ServerId server) {
    writer.u16(server.value());
  }

  /** Reads a server's id; 0 is refused. */
  public static ServerId readServer(WireReader reader) {
    int value = reader.u16();
    if (value == NO_SERVER) {
      throw reader.invalid("server: want 1.." + ServerId.VALUE_MAX + ", have 0", null);
    }
    return new ServerId(value);
  }

  /** A server's id, or 0 for none. */
  static <T> @Nullable ServerId serverOrNull(
      FieldIo<T> io, FieldIo.NullableAccessor<T, ServerId> accessor) {
    int value = io.u16(whole -> valueOrZero(accessor.get(whole)));
    return value == NO_SERVER ? null : new ServerId(value);
  }

  private static int valueOrZero(@Nullable ServerId server) {
    return server == null ? NO_SERVER : server.value();
  }
}
