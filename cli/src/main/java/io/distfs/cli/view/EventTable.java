package io.distfs.cli.view;

import io.distfs.shared.health.ClusterEvent;
import io.distfs.shared.inspect.Printable;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The output of {@code distfs events}. Immutable. */
public record EventTable(List<ClusterEvent> events, ZoneId zone) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

  /** For programs. */
  public List<Map<String, @Nullable Object>> json() {
    return events.stream().map(ClusterEvent::json).toList();
  }

  /** For people. */
  public String text() {
    TextTable table = new TextTable("TIME", "EVENT", "MESSAGE");
    for (ClusterEvent event : events) {
      boolean isCheck = event.is(ClusterEvent.Kind.RAISED, ClusterEvent.Kind.CLEARED);
      table.row(
          TIME.format(Instant.ofEpochMilli(event.millis()).atZone(zone)),
          Printable.of(event.kind()),
          (isCheck ? event.code() + ": " : "") + event.message());
    }
    return table.render();
  }
}
