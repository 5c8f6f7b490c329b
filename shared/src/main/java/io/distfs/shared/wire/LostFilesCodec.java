package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.bytes32;
import static io.distfs.shared.wire.Codecs.list8;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.message.Answer.LostFiles;
import io.distfs.shared.message.Query.ListLostFiles;

/** The fields of {@code ListLostFiles} and its response. Stateless. */
final class LostFilesCodec {
  private static final Codec<ByteString> POSITION = bytes32("position", 1024);

  private LostFilesCodec() {}

  static ListLostFiles query(FieldIo<ListLostFiles> io) {
    return new ListLostFiles(io.field(POSITION, ListLostFiles::position));
  }

  static LostFiles page(FieldIo<LostFiles> io) {
    var paths = list8("paths", LostFiles.PATHS_MAX, bytes32("path", WireLimits.ANSWER_BYTES_MAX));
    return new LostFiles(
        io.field(paths, LostFiles::paths), io.field(POSITION, LostFiles::position));
  }
}
