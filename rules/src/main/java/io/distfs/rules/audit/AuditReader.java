package io.distfs.rules.audit;

import io.distfs.rules.row.AuditRow;
import io.distfs.rules.row.AuditTable;
import io.distfs.rules.row.MetaReader;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.AuditEntry;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the audit log, with actions and refusals merged in their order. Stateless. */
public final class AuditReader {
  private AuditReader() {}

  /** The first entries whose numbers are above this one. */
  public static AdminAnswer.Audit page(MetaReader reader, long after, Timestamp now) {
    AuditTable table = new AuditTable(reader);
    List<AuditEntry> entries =
        Stream.of(AuditTable.Queue.values())
            .flatMap(queue -> table.after(queue, after, AdminAnswer.Audit.COUNT_MAX).stream())
            .sorted(Comparator.comparingLong(AuditRow::number))
            .limit(AdminAnswer.Audit.COUNT_MAX)
            .map(AuditReader::entry)
            .toList();
    long dropped = Stream.of(AuditTable.Queue.values()).mapToLong(table::first).sum();
    return new AdminAnswer.Audit(now, table.newest(), dropped, entries);
  }

  /** A row in words. */
  public static AuditEntry entry(AuditRow row) {
    return new AuditEntry(
        row.number(),
        row.seconds(),
        AuditText.action(row.subject().kind()),
        row.sender().key() > 0 ? row.sender().key() : null,
        machine(row.sender()),
        row.path().length() == 0 ? null : row.path(),
        AuditText.detail(row),
        row.result());
  }

  private static @Nullable String machine(AuditRow.Sender sender) {
    if (sender.equals(AuditRow.Sender.NO_KEY)) {
      return null;
    }
    return sender.equals(AuditRow.Sender.REMOVED_KEY)
        ? "(removed key)"
        : Printable.of(sender.machine());
  }
}
