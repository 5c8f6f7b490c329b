package io.distfs.cli.view;

import io.distfs.shared.health.ClusterEvent;
import io.distfs.shared.inspect.Printable;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The output of {@code distfs events}. Immutable. */
public record EventTable(List<ClusterEvent> events, ZoneId zone) {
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
          Units.timeToTheSecond(Math.floorDiv(event.millis(), 1000), zone),
          Printable.of(event.kind()),
          (isCheck ? event.code() + ": " : "") + event.message());
    }
    return table.render();
  }
}
