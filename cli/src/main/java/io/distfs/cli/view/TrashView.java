package io.distfs.cli.view;

import io.distfs.shared.inspect.Printable;
import io.distfs.shared.message.TrashEntry;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Entries of the trash. Immutable.
 *
 * @param pending removals in the whole filesystem that have not arrived
 */
public record TrashView(List<Row> rows, long pending) {
  /** An entry with its former path, and the Unix time of its removal. */
  public record Row(String path, TrashEntry entry, long seconds) {
    boolean isDirectory() {
      return entry.kind() != TrashEntry.Kind.FILE;
    }
  }

  /** {@code distfs trash list}. */
  public String table(ZoneId zone) {
    if (rows.isEmpty()) {
      return "Nothing from there is in the trash.\n";
    }
    TextTable table = new TextTable("ID", "REMOVED", "SIZE", "PATH");
    for (Row row : rows) {
      table.row(
          row.entry.stored().inode().toString(),
          Units.time(row.seconds, zone),
          row.entry.bytes() < 0 ? "-" : Units.bytes(row.entry.bytes()),
          Printable.of(row.path) + (row.isDirectory() ? "/" : ""));
    }
    return table.render();
  }

  /** With {@code --json}. */
  public Map<String, Object> json() {
    return new TreeMap<>(
        Map.of("entries", rows.stream().map(TrashView::json).toList(), "pending", pending));
  }

  private static Map<String, @Nullable Object> json(Row row) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("id", row.entry.stored().inode().value());
    json.put("path", row.path);
    json.put("type", row.isDirectory() ? "directory" : "file");
    json.put("removed", row.seconds);
    json.put("bytes", row.entry.bytes() < 0 ? null : row.entry.bytes());
    json.put("restorable", row.entry.isRestorable());
    return json;
  }
}
