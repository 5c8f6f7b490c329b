package io.distfs.cli.view;

import io.distfs.shared.inspect.Printable;
import io.distfs.shared.message.AuditEntry;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The output of {@code distfs audit}. Immutable. */
public record AuditView(List<AuditEntry> entries, ZoneId zone) {
  private static final String NONE = "-";

  public AuditView {
    entries = List.copyOf(entries);
  }

  /** For people. The path is in the last column, where a long one widens no other row. */
  public String text() {
    if (entries.isEmpty()) {
      return "No entries.\n";
    }
    TextTable table = new TextTable("TIME", "ACTION", "RESULT", "KEY", "MACHINE", "DETAIL");
    for (AuditEntry entry : entries) {
      table.row(
          Units.timeToTheSecond(entry.seconds(), zone),
          entry.action(),
          entry.resultText(),
          entry.key() == null ? NONE : entry.key().toString(),
          entry.machine() == null ? NONE : entry.machine(),
          (entry.path() == null ? "" : Printable.of(entry.path()) + ": ") + entry.detail());
    }
    return table.render();
  }

  /** For programs. */
  public List<Map<String, @Nullable Object>> json() {
    return entries.stream().map(AuditView::json).toList();
  }

  private static Map<String, @Nullable Object> json(AuditEntry entry) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("seconds", entry.seconds());
    json.put("action", entry.action());
    json.put("key", entry.key());
    json.put("machine", entry.machine());
    json.put("path", entry.path() == null ? null : Printable.of(entry.path()));
    json.put("detail", entry.detail());
    json.put("result", entry.resultText());
    return json;
  }
}
