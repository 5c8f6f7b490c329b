package io.distfs.shared.wire;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.store.StoreCredentials;
import io.distfs.shared.store.StoreOptions;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Bytes of what a store has from feature level 16: its options and a session token. Stateless. */
final class StoreOptionsCodec {
  private StoreOptionsCodec() {}

  static void write(WireWriter writer, StoreOptions options) {
    writer.flag(options.isReadOnly());
    writer.text("proxy", options.proxy());
    writer.u63("upload limit", options.uploadBytesPerSecond());
    writer.u63("download limit", options.downloadBytesPerSecond());
    writer.text("storage class", options.storageClass());
  }

  static StoreOptions readOptions(WireReader reader) {
    return new StoreOptions(
        reader.flag("read-only"),
        reader.text("proxy"),
        reader.u63("upload limit"),
        reader.u63("download limit"),
        reader.text("storage class"));
  }

  static void write(WireWriter writer, StoreOptions.Change change) {
    writeIfAny(writer, change.region(), text -> writer.text("region", text));
    writeIfAny(writer, change.proxy(), text -> writer.text("proxy", text));
    writeIfAny(writer, change.uploadBytesPerSecond(), writer::i64);
    writeIfAny(writer, change.downloadBytesPerSecond(), writer::i64);
    writeIfAny(writer, change.storageClass(), text -> writer.text("storage class", text));
  }

  private static <T> void writeIfAny(WireWriter writer, @Nullable T value, Consumer<T> writing) {
    writer.flag(value != null);
    if (value != null) {
      writing.accept(value);
    }
  }

  static StoreOptions.Change readChange(WireReader reader) {
    return new StoreOptions.Change(
        reader.flag("region") ? reader.text("region") : null,
        reader.flag("proxy") ? reader.text("proxy") : null,
        reader.flag("upload limit") ? Long.valueOf(reader.u63("upload limit")) : null,
        reader.flag("download limit") ? Long.valueOf(reader.u63("download limit")) : null,
        reader.flag("storage class") ? reader.text("storage class") : null);
  }

  static void writeToken(WireWriter writer, String token) {
    BytesCodec.write(
        writer, "session token", ByteString.of(token), StoreCredentials.TOKEN_CHARACTERS_MAX);
  }

  static String readToken(WireReader reader) {
    return new String(
        BytesCodec.read(reader, "session token", StoreCredentials.TOKEN_CHARACTERS_MAX)
            .toByteArray(),
        StandardCharsets.UTF_8);
  }
}
