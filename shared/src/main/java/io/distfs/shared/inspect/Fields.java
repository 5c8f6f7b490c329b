package io.distfs.shared.inspect;

import static io.distfs.shared.wire.Codecs.bytes32;
import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.IdCodec.SESSION;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.wire.Codec;
import io.distfs.shared.wire.FieldIo;
import io.distfs.shared.wire.WireLimits;
import java.util.List;

/** The fields that {@link InspectCodec} and {@link ControlCodec} share. Stateless. */
final class Fields {
  static final Codec<ByteString> BYTES = bytes32("name", WireLimits.ANSWER_BYTES_MAX);
  static final Codec<Holder> HOLDER =
      io -> new Holder(io.field(SESSION, Holder::session), io.field(BYTES, Holder::name));
  static final Codec<Traffic> TRAFFIC = Fields::traffic;

  private static final int ELEMENTS_MAX = 65_535;

  private Fields() {}

  static <T> Codec<List<T>> list(Codec<T> element) {
    return list16("list", ELEMENTS_MAX, element);
  }

  private static Traffic traffic(FieldIo<Traffic> io) {
    return new Traffic(
        io.u63("operations", Traffic::operations),
        io.u63("read bytes", Traffic::readBytes),
        io.u63("written bytes", Traffic::writtenBytes));
  }
}
