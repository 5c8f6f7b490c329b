package io.distfs.shared.inspect;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.wire.BytesCodec;
import io.distfs.shared.wire.Decoding;
import io.distfs.shared.wire.IdCodec;
import io.distfs.shared.wire.WireLimits;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The fields that {@link InspectCodec} and {@link ControlCodec} share. Stateless. */
final class Fields {
  private static final int ELEMENTS_MAX = 65_535;

  private Fields() {}

  static <T> void writeList(WireWriter out, List<T> list, BiConsumer<WireWriter, T> element) {
    out.count16("list", list.size(), ELEMENTS_MAX);
    Decoding.writeAll(out, list, element);
  }

  static <T> List<T> readList(WireReader in, Function<WireReader, T> element) {
    return Decoding.readAll(in, in.count16("list", ELEMENTS_MAX, 1), element);
  }

  static <T> void writeOptional(WireWriter out, @Nullable T value, BiConsumer<WireWriter, T> body) {
    out.flag(value != null);
    if (value != null) {
      body.accept(out, value);
    }
  }

  static <T> @Nullable T readOptional(WireReader in, Function<WireReader, T> body) {
    return in.flag("present") ? body.apply(in) : null;
  }

  static <E extends Enum<E>> E readConstant(WireReader in, Class<E> type) {
    String name = in.text(type.getSimpleName());
    try {
      return Enum.valueOf(type, name);
    } catch (IllegalArgumentException e) {
      throw in.invalid("unknown " + type.getSimpleName(), e);
    }
  }

  static void writeBytes(WireWriter out, ByteString bytes) {
    BytesCodec.write(out, "name", bytes, WireLimits.ANSWER_BYTES_MAX);
  }

  static ByteString readBytes(WireReader in) {
    return BytesCodec.read(in, "name", WireLimits.ANSWER_BYTES_MAX);
  }

  static void writeTraffic(WireWriter out, Traffic traffic) {
    out.u63("operations", traffic.operations());
    out.u63("read bytes", traffic.readBytes());
    out.u63("written bytes", traffic.writtenBytes());
  }

  static Traffic readTraffic(WireReader in) {
    return new Traffic(in.u63("operations"), in.u63("read bytes"), in.u63("written bytes"));
  }

  static void writeHolder(WireWriter out, Holder holder) {
    IdCodec.write(out, holder.session());
    writeBytes(out, holder.name());
  }

  static Holder readHolder(WireReader in) {
    return new Holder(IdCodec.readSession(in), readBytes(in));
  }
}
