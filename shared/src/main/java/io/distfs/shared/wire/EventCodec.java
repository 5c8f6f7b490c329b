package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.byName;
import static io.distfs.shared.wire.Codecs.list16;

import io.distfs.shared.health.ClusterEvent;
import io.distfs.shared.health.Severity;
import java.util.List;

/** Bytes of {@code EVENTS}. Stateless. */
public final class EventCodec {
  /** Bytes behind the digest are ignored, so that a later version can add fields. */
  public static final WireCodec<Long> DIGEST =
      new WireCodec<>(
          digest -> Decoding.encode(digest, WireWriter::i64),
          bytes -> new WireReader("digest", bytes).i64());

  /** A history, oldest first. */
  public static final WireCodec<List<ClusterEvent>> EVENTS =
      WireCodec.of("events", list16("events", ClusterEvent.EVENTS_MAX, EventCodec::event));

  private EventCodec() {}

  private static ClusterEvent event(FieldIo<ClusterEvent> io) {
    return new ClusterEvent(
        io.i64(ClusterEvent::millis),
        io.text("kind", ClusterEvent::kind),
        io.text("subject", ClusterEvent::subject),
        io.u16(ClusterEvent::server),
        io.text("host", ClusterEvent::host),
        io.field(byName(Severity.class), ClusterEvent::severity),
        io.text("message", ClusterEvent::message));
  }
}
