package io.distfs.shared.wire;

import io.distfs.shared.health.ClusterSummary;
import io.distfs.shared.health.HealthReport;
import io.distfs.shared.maintenance.MaintenanceStatus;
import io.distfs.shared.message.ClusterState;
import java.nio.ByteBuffer;

/**
 * Bytes of a {@code HEALTH} request that also asks for what the findings were made from, and of its
 * response. Stateless.
 *
 * <pre>
 * findings | u32 length, response to CLUSTER | u32 length, response to ACTIVITIES
 * </pre>
 */
public final class SummaryCodec {
  public static final WireCodec<Empty> REQUEST = WireCodec.constant((byte) 1);

  public static final WireCodec<ClusterSummary> SUMMARY =
      WireCodec.of("cluster summary", SummaryCodec::summary);

  private SummaryCodec() {}

  /** As much of a summary as a request asks for: a follower asks for the findings alone. */
  public static ByteBuffer encode(ClusterSummary summary, ByteBuffer request) {
    return request.hasRemaining()
        ? SUMMARY.encode(summary)
        : HealthCodec.REPORT.encode(summary.health());
  }

  private static ClusterSummary summary(FieldIo<ClusterSummary> io) {
    HealthReport health = io.field(HealthCodec::report, ClusterSummary::health);
    ClusterState state = io.field(part(ClusterCodec.STATE), ClusterSummary::state);
    MaintenanceStatus work = io.field(part(MaintenanceCodec.STATUS), SummaryCodec::work);
    return new ClusterSummary(state, work.activities(), health, work.storage());
  }

  private static MaintenanceStatus work(ClusterSummary summary) {
    return new MaintenanceStatus(
        summary.activities(), MaintenanceStatus.UNKNOWN.reclaimableBytes(), summary.storage());
  }

  /** With its length, because each of these messages may end in optional fields. */
  private static <T> Codec<T> part(WireCodec<T> message) {
    return Codec.of(
        (writer, value) -> {
          ByteBuffer part = message.encode(value);
          writer.count32("bytes of a part", part.remaining(), WireWriter.BYTES_MAX);
          writer.raw(part);
        },
        reader -> {
          int count = reader.count32("bytes of a part", WireWriter.BYTES_MAX, 1);
          return message.decode(ByteBuffer.wrap(reader.raw(count)));
        });
  }
}
