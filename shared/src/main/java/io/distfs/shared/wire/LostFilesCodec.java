package io.distfs.shared.wire;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.message.Answer;

/** The fields of {@code ListLostFiles} and its response. Stateless. */
final class LostFilesCodec {
  private static final int POSITION_BYTES_MAX = 1024;

  private LostFilesCodec() {}

  static void write(WireWriter writer, Answer.LostFiles page) {
    writer.count8("paths", page.paths().size(), Answer.LostFiles.PATHS_MAX);
    page.paths()
        .forEach(path -> BytesCodec.write(writer, "path", path, WireLimits.ANSWER_BYTES_MAX));
    writePosition(writer, page.position());
  }

  static Answer.LostFiles read(WireReader reader) {
    return new Answer.LostFiles(
        Decoding.readAll(
            reader,
            reader.count8("paths", Answer.LostFiles.PATHS_MAX, Integer.BYTES),
            each -> BytesCodec.read(each, "path", WireLimits.ANSWER_BYTES_MAX)),
        readPosition(reader));
  }

  static void writePosition(WireWriter writer, ByteString position) {
    BytesCodec.write(writer, "position", position, POSITION_BYTES_MAX);
  }

  static ByteString readPosition(WireReader reader) {
    return BytesCodec.read(reader, "position", POSITION_BYTES_MAX);
  }
}
