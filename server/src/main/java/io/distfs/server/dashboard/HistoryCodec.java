package io.distfs.server.dashboard;

import io.distfs.shared.inspect.Traffic;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Rpc;
import io.distfs.shared.wire.Empty;
import io.distfs.shared.wire.WireCodec;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The reply to HISTORY (bytes in docs/internals/wire.md), and its JSON. Stateless. */
final class HistoryCodec {

  static final Rpc<Empty, List<History.Sample>> RPC =
      new Rpc<>(
          MessageKind.HISTORY,
          WireCodec.constant(HistoryCodec::encodeRequest),
          (samples, request) ->
              request.hasRemaining() ? encodeWithLatency(samples) : encode(samples),
          HistoryCodec::decode);

  private static final int SAMPLE_BYTES = 6 * Long.BYTES;

  private HistoryCodec() {}

  /** Asks for the latencies too, which servers of version 0.2.0 ignore. */
  static ByteBuffer encodeRequest() {
    return ByteBuffer.wrap(new byte[] {1});
  }

  /** Without the latencies, which servers of version 0.2.0 would refuse. */
  static ByteBuffer encode(List<History.Sample> samples) {
    return write(samples).toBuffer();
  }

  static ByteBuffer encodeWithLatency(List<History.Sample> samples) {
    WireWriter out = write(samples);
    for (History.Sample sample : samples) {
      out.i64(sample.latency().commitMicros());
      out.i64(sample.latency().logFsyncMicros());
    }
    return out.toBuffer();
  }

  private static WireWriter write(List<History.Sample> samples) {
    WireWriter out = new WireWriter();
    out.count16("samples", samples.size(), History.SAMPLES_MAX);
    for (History.Sample sample : samples) {
      out.i64(sample.seconds());
      out.i64(sample.perSecond().operations());
      out.i64(sample.perSecond().readBytes());
      out.i64(sample.perSecond().writtenBytes());
      out.i64(sample.usedBytes());
      out.i64(sample.repairBytes());
    }
    return out;
  }

  static List<History.Sample> decode(ByteBuffer bytes) {
    WireReader in = new WireReader("history", bytes);
    List<History.Sample> samples = new ArrayList<>();
    for (int left = in.count16("samples", History.SAMPLES_MAX, SAMPLE_BYTES); left > 0; left--) {
      samples.add(
          new History.Sample(
              in.i64(),
              new Traffic(in.i64(), in.i64(), in.i64()),
              in.i64(),
              in.i64(),
              History.Latency.UNKNOWN));
    }
    if (in.remaining() > 0) {
      samples.replaceAll(sample -> sample.with(new History.Latency(in.i64(), in.i64())));
    }
    in.end();
    return samples;
  }

  /** One array per series, as the charts take them. */
  static Map<String, List<Long>> json(List<History.Sample> samples) {
    return Map.of(
        "seconds",
        samples.stream().map(History.Sample::seconds).toList(),
        "operationsPerSecond",
        samples.stream().map(each -> each.perSecond().operations()).toList(),
        "readBytesPerSecond",
        samples.stream().map(each -> each.perSecond().readBytes()).toList(),
        "writtenBytesPerSecond",
        samples.stream().map(each -> each.perSecond().writtenBytes()).toList(),
        "commitMicros",
        samples.stream().map(each -> each.latency().commitMicros()).toList(),
        "logFsyncMicros",
        samples.stream().map(each -> each.latency().logFsyncMicros()).toList(),
        "usedBytes",
        samples.stream().map(History.Sample::usedBytes).toList(),
        "repairBytes",
        samples.stream().map(History.Sample::repairBytes).toList());
  }
}
