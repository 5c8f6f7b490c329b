package io.distfs.shared.wire;

import io.distfs.shared.health.ClusterSummary;
import io.distfs.shared.health.HealthReport;
import io.distfs.shared.maintenance.MaintenanceStatus;
import io.distfs.shared.message.ClusterState;
import java.nio.ByteBuffer;

/**
 * Bytes of a {@code HEALTH} request that also asks for what the findings were made from, and of its
 * response. Decoders throw EBADMSG. Stateless.
 *
 * <pre>
 * findings | u32 length, response to CLUSTER | u32 length, response to ACTIVITIES
 * </pre>
 */
public final class SummaryCodec {
  private SummaryCodec() {}

  /** The request. */
  public static ByteBuffer encodeRequest() {
    return Decoding.encode(true, WireWriter::flag);
  }

  /** As much of a summary as a request asks for: a follower asks for the findings alone. */
  public static ByteBuffer encode(ClusterSummary summary, ByteBuffer request) {
    WireWriter writer = new WireWriter();
    writer.raw(HealthCodec.encodeReport(summary.health()));
    if (request.hasRemaining()) {
      writePart(writer, ClusterCodec.encodeState(summary.state(), ClusterCodec.encodeQuestion()));
      writePart(
          writer,
          MaintenanceCodec.encodeStatus(
              new MaintenanceStatus(
                  summary.activities(),
                  MaintenanceStatus.UNKNOWN.reclaimableBytes(),
                  summary.storage())));
    }
    return writer.toBuffer();
  }

  /** Reverses {@link #encode}. */
  public static ClusterSummary decode(ByteBuffer bytes) {
    return Decoding.decode("cluster summary", bytes, SummaryCodec::read);
  }

  private static ClusterSummary read(WireReader reader) {
    HealthReport health = HealthCodec.readReport(reader);
    ClusterState state = ClusterCodec.decodeState(readPart(reader));
    MaintenanceStatus work = MaintenanceCodec.decodeStatus(readPart(reader));
    return new ClusterSummary(state, work.activities(), health, work.storage());
  }

  /** With its length, because each of these messages may end in optional fields. */
  private static void writePart(WireWriter writer, ByteBuffer part) {
    writer.count32("bytes of a part", part.remaining(), WireWriter.BYTES_MAX);
    writer.raw(part);
  }

  private static ByteBuffer readPart(WireReader reader) {
    return ByteBuffer.wrap(reader.raw(reader.count32("bytes of a part", WireWriter.BYTES_MAX, 1)));
  }
}
