package io.distfs.shared.inspect;

import io.distfs.shared.wire.Decoding;
import io.distfs.shared.wire.IdCodec;
import io.distfs.shared.wire.LockCodec;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** The messages on a mount's control socket. Stateless. */
public final class ControlCodec {
  /** Half of what a frame's header holds. */
  private static final int TEXT_BYTES_MAX = 1 << 20;

  private ControlCodec() {}

  /** Longer text is cut off. */
  public static ByteBuffer encodeText(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.wrap(bytes, 0, Math.min(bytes.length, TEXT_BYTES_MAX));
  }

  public static String decodeText(ByteBuffer bytes) {
    return StandardCharsets.UTF_8.decode(bytes).toString();
  }

  public static ByteBuffer encodeCalls(MountCalls calls) {
    WireWriter out = new WireWriter();
    Fields.writeList(out, calls.waiting(), ControlCodec::writeCall);
    Fields.writeList(out, calls.recent(), ControlCodec::writeCall);
    return out.toBuffer();
  }

  public static MountCalls decodeCalls(ByteBuffer bytes) {
    return Decoding.decode(
        "calls",
        bytes,
        in ->
            new MountCalls(
                Fields.readList(in, ControlCodec::readCall),
                Fields.readList(in, ControlCodec::readCall)));
  }

  private static void writeCall(WireWriter out, SlowCall call) {
    out.text("op", call.op());
    out.i32(call.caller().pid());
    out.text("command", call.caller().command());
    IdCodec.write(out, call.inode());
    out.u63("millis", call.millis());
    out.text("reason", call.reason().name());
    Fields.writeOptional(out, call.lock(), LockCodec::write);
    Fields.writeOptional(out, call.leaseHolder(), Fields::writeHolder);
  }

  private static SlowCall readCall(WireReader in) {
    return new SlowCall(
        in.text("op"),
        new Caller(in.i32(), in.text("command")),
        IdCodec.readInode(in),
        in.u63("millis"),
        Fields.readConstant(in, WaitReason.class),
        Fields.readOptional(in, LockCodec::readHeld),
        Fields.readOptional(in, Fields::readHolder));
  }

  public static ByteBuffer encodeInterval(Duration interval) {
    return Decoding.encode(Math.toIntExact(interval.toMillis()), WireWriter::i32);
  }

  public static Duration decodeInterval(ByteBuffer bytes) {
    int limit = (int) LoadSample.INTERVAL_MAX.toMillis();
    return Decoding.decode("interval", bytes, in -> Duration.ofMillis(in.u31("millis", limit)));
  }

  public static ByteBuffer encodeSample(LoadSample sample) {
    WireWriter out = new WireWriter();
    for (List<LoadSample.Row> rows :
        List.of(sample.operations(), sample.processes(), sample.files())) {
      Fields.writeList(out, rows, ControlCodec::writeRow);
    }
    return out.toBuffer();
  }

  public static LoadSample decodeSample(ByteBuffer bytes) {
    return Decoding.decode(
        "load", bytes, in -> new LoadSample(readRows(in), readRows(in), readRows(in)));
  }

  private static void writeRow(WireWriter out, LoadSample.Row row) {
    out.i64(row.id());
    out.text("name", row.name());
    Fields.writeTraffic(out, row.traffic());
    out.u63("nanos", row.nanos());
  }

  private static List<LoadSample.Row> readRows(WireReader reader) {
    return Fields.readList(
        reader,
        in ->
            new LoadSample.Row(in.i64(), in.text("name"), Fields.readTraffic(in), in.u63("nanos")));
  }
}
