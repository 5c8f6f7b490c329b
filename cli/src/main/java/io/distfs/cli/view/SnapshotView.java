package io.distfs.cli.view;

import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.message.AwaitedMount;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A list of snapshots. Immutable.
 *
 * @param directories the path of each snapshot's directory, from the root of the filesystem
 * @param unflushed the mounts whose changes a snapshot may lack, by its number
 */
public record SnapshotView(
    List<SnapshotInfo> snapshots,
    Map<InodeId, String> directories,
    Map<Long, List<AwaitedMount>> unflushed,
    ZoneId zone) {
  /** {@code distfs snapshot list} for people. */
  public String text() {
    if (snapshots.isEmpty()) {
      return "No snapshots.\n";
    }
    TextTable table = new TextTable("NAME", "CREATED", "HELD", "DIRECTORY");
    for (SnapshotInfo one : snapshots) {
      table.row(
          one.name().toString(),
          Units.time(one.created().seconds(), zone),
          Units.bytes(one.heldBytes()),
          Printable.of(directory(one)));
    }
    StringBuilder text = new StringBuilder(table.render());
    for (SnapshotInfo one : snapshots) {
      for (AwaitedMount mount : unflushedOf(one)) {
        text.append(
                Printable.of(
                    "%s of %s may lack the latest changes of mount %s (session %s)"
                        .formatted(
                            one.name(), directory(one), AwaitedView.name(mount), mount.session())))
            .append('\n');
      }
    }
    return text.toString();
  }

  private List<AwaitedMount> unflushedOf(SnapshotInfo snapshot) {
    return unflushed.getOrDefault(snapshot.number(), List.of());
  }

  /** {@code distfs snapshot list --json}. */
  public Map<String, Object> json() {
    return Map.of("snapshots", snapshots.stream().map(this::json).toList());
  }

  private Map<String, Object> json(SnapshotInfo snapshot) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("name", name(snapshot.name()));
    json.put("directory", directory(snapshot));
    json.put("created", snapshot.created().seconds());
    json.put("heldBytes", snapshot.heldBytes());
    if (!unflushedOf(snapshot).isEmpty()) {
      json.put("unflushed", unflushedOf(snapshot).stream().map(AwaitedView::json).toList());
    }
    return json;
  }

  /** {@code distfs snapshot create --json}. */
  public static Map<String, Object> createdJson(String path, List<AwaitedMount> unflushed) {
    return new TreeMap<>(
        Map.of("path", path, "unflushed", unflushed.stream().map(AwaitedView::json).toList()));
  }

  /** The warning about a mount that did not flush before a snapshot. */
  public static String warning(AwaitedMount mount) {
    return "distfs: mount %s (session %s) is unresponsive; the snapshot may lack its latest changes"
        .formatted(Printable.of(AwaitedView.name(mount)), mount.session());
  }

  /** What the first snapshot after an upgrade waits for. */
  public static String indexing(int percent) {
    return "Indexing hard links after the upgrade: " + percent + " %";
  }

  /** A name as it was typed. */
  public static String name(FileName name) {
    return new String(name.bytes(), StandardCharsets.UTF_8);
  }

  private String directory(SnapshotInfo snapshot) {
    return Objects.requireNonNull(directories.get(snapshot.directory()));
  }
}
