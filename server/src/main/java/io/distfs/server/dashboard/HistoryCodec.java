package io.distfs.server.dashboard;

import io.distfs.server.dashboard.History.Latency;
import io.distfs.server.dashboard.History.Sample;
import io.distfs.shared.inspect.Traffic;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Rpc;
import io.distfs.shared.wire.Codecs;
import io.distfs.shared.wire.Empty;
import io.distfs.shared.wire.FieldIo;
import io.distfs.shared.wire.WireCodec;
import java.util.List;
import java.util.Map;

/** The reply to HISTORY (bytes in docs/internals/wire.md), and its JSON. Stateless. */
final class HistoryCodec {

  static final WireCodec<List<Sample>> SAMPLES = WireCodec.of("history", HistoryCodec::samples);

  /** Servers of 0.4.0 send the latencies only if the request has a byte. */
  static final Rpc<Empty, List<Sample>> RPC =
      new Rpc<>(MessageKind.HISTORY, WireCodec.constant((byte) 1), SAMPLES);

  private HistoryCodec() {}

  /** The latencies follow the list. */
  private static List<Sample> samples(FieldIo<List<Sample>> io) {
    List<Sample> heads =
        io.include(Codecs.list16("samples", History.SAMPLES_MAX, HistoryCodec::head));
    return io.extendEach(
        heads, (each, head) -> head.with(each.field(HistoryCodec::latency, Sample::latency)));
  }

  private static Sample head(FieldIo<Sample> io) {
    return new Sample(
        io.i64(Sample::seconds),
        io.field(HistoryCodec::traffic, Sample::perSecond),
        io.i64(Sample::usedBytes),
        io.i64(Sample::repairBytes),
        Latency.UNKNOWN);
  }

  private static Traffic traffic(FieldIo<Traffic> io) {
    return new Traffic(
        io.i64(Traffic::operations), io.i64(Traffic::readBytes), io.i64(Traffic::writtenBytes));
  }

  private static Latency latency(FieldIo<Latency> io) {
    return new Latency(io.i64(Latency::commitMicros), io.i64(Latency::logFsyncMicros));
  }

  /** One array per series, as the charts take them. */
  static Map<String, List<Long>> json(List<Sample> samples) {
    return Map.of(
        "seconds",
        samples.stream().map(Sample::seconds).toList(),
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
        samples.stream().map(Sample::usedBytes).toList(),
        "repairBytes",
        samples.stream().map(Sample::repairBytes).toList());
  }
}
