package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.bytes32;
import static java.util.Objects.requireNonNullElse;

import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import org.jspecify.annotations.Nullable;

/** Bytes of names and paths, each behind its length. Stateless. */
public final class BytesCodec {
  public static final Codec<FileName> NAME = Codec.of(BytesCodec::writeName, BytesCodec::readName);
  static final Codec<ByteString> XATTR_NAME =
      bytes32("xattr name", WireLimits.XATTR_NAME_BYTES_MAX);

  private BytesCodec() {}

  /** A path that is written as an empty one if it is unknown. */
  static <T> @Nullable ByteString pathOrNull(
      FieldIo<T> io, int limit, FieldIo.NullableAccessor<T, ByteString> accessor) {
    ByteString path =
        io.field(
            bytes32("path", limit),
            whole -> requireNonNullElse(accessor.get(whole), ByteString.EMPTY));
    return path.length() == 0 ? null : path;
  }

  private static void writeName(WireWriter writer, FileName name) {
    writer.u8(name.length());
    writer.raw(name.asBuffer());
  }

  private static FileName readName(WireReader reader) {
    byte[] bytes = reader.raw(reader.count8("name", FileName.BYTES_MAX, 1));
    try {
      return FileName.of(bytes);
    } catch (FsException e) {
      throw reader.invalid("want a file name", e);
    }
  }
}
