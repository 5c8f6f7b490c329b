package io.distfs.shared.inspect;

import static io.distfs.shared.wire.Codecs.byName;
import static io.distfs.shared.wire.IdCodec.INODE;

import io.distfs.shared.inspect.LoadSample.Row;
import io.distfs.shared.wire.Codec;
import io.distfs.shared.wire.FieldIo;
import io.distfs.shared.wire.LockCodec;
import io.distfs.shared.wire.WireCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** The messages on a mount's control socket. Stateless. */
public final class ControlCodec {
  /** Longer text is cut off. */
  public static final WireCodec<String> TEXT =
      new WireCodec<>(
          ControlCodec::encodeText, bytes -> StandardCharsets.UTF_8.decode(bytes).toString());

  public static final WireCodec<MountCalls> CALLS = WireCodec.of("calls", ControlCodec::calls);
  public static final WireCodec<Duration> INTERVAL =
      WireCodec.of("interval", ControlCodec::interval);
  public static final WireCodec<LoadSample> SAMPLE = WireCodec.of("load", ControlCodec::sample);

  /** Half of what a frame's header holds. */
  private static final int TEXT_BYTES_MAX = 1 << 20;

  private ControlCodec() {}

  private static ByteBuffer encodeText(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.wrap(bytes, 0, Math.min(bytes.length, TEXT_BYTES_MAX));
  }

  private static MountCalls calls(FieldIo<MountCalls> io) {
    Codec<List<SlowCall>> calls = Fields.list(ControlCodec::call);
    return new MountCalls(
        io.field(calls, MountCalls::waiting), io.field(calls, MountCalls::recent));
  }

  private static SlowCall call(FieldIo<SlowCall> io) {
    return new SlowCall(
        io.text("op", SlowCall::op),
        io.field(ControlCodec::caller, SlowCall::caller),
        io.field(INODE, SlowCall::inode),
        io.u63("millis", SlowCall::millis),
        io.field(byName(WaitReason.class), SlowCall::reason),
        io.optional("lock", LockCodec.HELD, SlowCall::lock),
        io.optional("lease holder", Fields.HOLDER, SlowCall::leaseHolder));
  }

  private static Caller caller(FieldIo<Caller> io) {
    return new Caller(io.i32(Caller::pid), io.text("command", Caller::command));
  }

  private static Duration interval(FieldIo<Duration> io) {
    int limit = (int) LoadSample.INTERVAL_MAX.toMillis();
    return Duration.ofMillis(
        io.u31("millis", limit, interval -> Math.toIntExact(interval.toMillis())));
  }

  private static LoadSample sample(FieldIo<LoadSample> io) {
    Codec<List<Row>> rows = Fields.list(ControlCodec::row);
    return new LoadSample(
        io.field(rows, LoadSample::operations),
        io.field(rows, LoadSample::processes),
        io.field(rows, LoadSample::files));
  }

  private static Row row(FieldIo<Row> io) {
    return new Row(
        io.i64(Row::id),
        io.text("name", Row::name),
        io.field(Fields.TRAFFIC, Row::traffic),
        io.u63("nanos", Row::nanos));
  }
}
