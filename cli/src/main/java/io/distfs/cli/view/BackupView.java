package io.distfs.cli.view;

import io.distfs.client.backup.Head;
import io.distfs.shared.inspect.Printable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The output of {@code distfs backup list}. */
public record BackupView(List<Head> backups) {
  /** A table. */
  public String text() {
    TextTable table = new TextTable("ID", "DIRECTORY", "SNAPSHOT", "FILES", "SIZE", "STATE");
    for (Head head : backups) {
      table.row(
          head.id().toString(),
          Printable.of(head.directory()),
          Printable.of(head.snapshot()),
          Units.count(head.files()),
          Units.bytes(head.bytes()),
          head.isComplete() ? "complete" : "incomplete");
    }
    return backups.isEmpty() ? "No backups.\n" : table.render();
  }

  /** For {@code --json}. */
  public Map<String, Object> json() {
    return Map.of("backups", backups.stream().map(BackupView::json).toList());
  }

  private static Map<String, Object> json(Head head) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("id", head.id().toString());
    json.put("directory", Printable.of(head.directory()));
    json.put("snapshot", Printable.of(head.snapshot()));
    json.put("created", head.id().seconds());
    json.put("files", head.files());
    json.put("bytes", head.bytes());
    json.put("complete", head.isComplete());
    return json;
  }
}
