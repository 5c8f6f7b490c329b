package io.distfs.shared.wire;

import io.distfs.shared.health.ClusterEvent;
import io.distfs.shared.health.Severity;
import java.nio.ByteBuffer;
import java.util.List;

/** Bytes of the response to {@code EVENTS}. The decoder throws EBADMSG. Stateless. */
public final class EventCodec {
  private static final int EVENT_BYTES_MIN = Long.BYTES + 6 * Short.BYTES;

  private EventCodec() {}

  /** A history, oldest first. */
  public static ByteBuffer encode(List<ClusterEvent> events) {
    WireWriter writer = new WireWriter();
    writer.count16("events", events.size(), ClusterEvent.EVENTS_MAX);
    for (ClusterEvent event : events) {
      writer.i64(event.millis());
      writer.text("kind", event.kind());
      writer.text("subject", event.subject());
      writer.u16(event.server());
      writer.text("host", event.host());
      writer.text("severity", event.severity().name());
      writer.text("message", event.message());
    }
    return writer.toBuffer();
  }

  /** Reverses {@link #encode}. */
  public static List<ClusterEvent> decode(ByteBuffer bytes) {
    return Decoding.decode(
        "events",
        bytes,
        reader ->
            Decoding.readAll(
                reader,
                reader.count16("events", ClusterEvent.EVENTS_MAX, EVENT_BYTES_MIN),
                EventCodec::read));
  }

  private static ClusterEvent read(WireReader reader) {
    return new ClusterEvent(
        reader.i64(),
        reader.text("kind"),
        reader.text("subject"),
        reader.u16(),
        reader.text("host"),
        MaintenanceCodec.readName(reader, Severity.class),
        reader.text("message"));
  }
}
