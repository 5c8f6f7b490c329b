package io.distfs.cli.view;

import io.distfs.client.backup.BackupCatalog;
import io.distfs.client.backup.BackupCreation;
import io.distfs.client.backup.Head;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;
import io.distfs.shared.store.BackupRecord;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The output of {@code distfs backup list}. */
public record BackupView(
    List<Head> backups,
    Map<BackupId, BackupNote> notes,
    Map<BackupId, List<AwaitedMount>> unflushed) {
  /** Also shows the recorded backups whose heads are gone, as damaged. */
  public static BackupView of(
      BackupCatalog.Listing listed, List<BackupRecord> recorded, List<BackupNote> notes) {
    Map<BackupId, Head> heads = new TreeMap<>();
    Map<BackupId, BackupNote> noted = new HashMap<>();
    listed.heads().forEach(head -> heads.put(head.id(), head));
    notes.forEach(note -> noted.put(note.id(), note));
    recorded.stream()
        .map(BackupRecord::id)
        .filter(id -> noted.getOrDefault(id, BackupNote.empty(id)).has(BackupNote.Fact.DAMAGED))
        .forEach(
            id -> heads.putIfAbsent(id, new Head(id, ByteString.EMPTY, ByteString.EMPTY, 0, 0, 0)));
    return new BackupView(List.copyOf(heads.values()), noted, listed.unflushed());
  }

  /** A table. */
  public String text() {
    TextTable table =
        new TextTable("ID", "DIRECTORY", "SNAPSHOT", "FILES", "SIZE", "CHECKED", "STATE");
    for (Head head : backups) {
      BackupNote note = note(head);
      table.row(
          head.id().toString(),
          orDash(head.directory()),
          note.has(BackupNote.Fact.SCHEDULED) ? "(scheduled)" : orDash(head.snapshot()),
          Units.count(head.files()),
          Units.bytes(head.bytes()),
          note.checkedSeconds() == 0
              ? "-"
              : Units.time(note.checkedSeconds(), ZoneId.systemDefault()),
          state(head));
    }
    StringBuilder text = new StringBuilder(backups.isEmpty() ? "No backups.\n" : table.render());
    for (Head head : backups) {
      unflushed(head)
          .forEach(mount -> text.append(BackupCreation.mayLack(head.id(), mount)).append('\n'));
    }
    return text.toString();
  }

  private List<AwaitedMount> unflushed(Head head) {
    return unflushed.getOrDefault(head.id(), List.of());
  }

  /** The field for the mounts whose latest changes a backup may lack; none without such mounts. */
  public static Map<String, Object> unflushedJson(List<AwaitedMount> mounts) {
    return mounts.isEmpty()
        ? Map.of()
        : Map.of("unflushed", mounts.stream().map(AwaitedView::json).toList());
  }

  /** For {@code --json}. */
  public Map<String, Object> json() {
    return Map.of("backups", backups.stream().map(this::json).toList());
  }

  private Map<String, @Nullable Object> json(Head head) {
    BackupNote note = note(head);
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("id", head.id().toString());
    json.put("directory", Printable.of(head.directory()));
    json.put("snapshot", Printable.of(head.snapshot()));
    json.put("created", head.id().seconds());
    json.put("files", head.files());
    json.put("bytes", head.bytes());
    json.put("complete", head.isComplete() && !note.has(BackupNote.Fact.DAMAGED));
    json.put("state", state(head));
    json.put("scheduled", note.has(BackupNote.Fact.SCHEDULED));
    json.put("checked", note.checkedSeconds() == 0 ? null : Long.valueOf(note.checkedSeconds()));
    json.putAll(unflushedJson(unflushed(head)));
    return json;
  }

  private BackupNote note(Head head) {
    return notes.getOrDefault(head.id(), BackupNote.empty(head.id()));
  }

  private String state(Head head) {
    if (note(head).has(BackupNote.Fact.DAMAGED)) {
      return "damaged";
    }
    if (!head.isFinished()) {
      return "incomplete";
    }
    return head.isPartial() ? "partial" : "complete";
  }

  private static String orDash(ByteString name) {
    return name.length() == 0 ? "-" : Printable.of(name);
  }
}
