package io.distfs.rules.check;

import io.distfs.rules.row.AuditRow;
import io.distfs.rules.row.AuditTable;
import io.distfs.rules.row.Table;

/** Each queue of the audit log has all its rows, in order, and no others. One run. */
final class AuditCheck {
  private final Inspection inspection;
  private final AuditTable table;
  private long previous;

  AuditCheck(Inspection inspection) {
    this.inspection = inspection;
    this.table = new AuditTable(inspection.records().reader());
  }

  void run() {
    long kept = 0;
    long newest = table.newest();
    for (AuditTable.Queue queue : AuditTable.Queue.values()) {
      long first = table.first(queue);
      long end = table.end(queue);
      previous = 0;
      long rows =
          inspection.each(
              Table.AUDIT,
              queue.key(first),
              queue.key(end),
              (_, value) -> check(queue, AuditRow.decode(value), newest));
      inspection.compare("number of audit rows of " + queue, end - first, rows);
      kept += end == 0 ? 0 : rows + 1; // with the queue's count
    }
    inspection.compare("number of audit rows", kept, inspection.each(Table.AUDIT, (_, _) -> {}));
  }

  private void check(AuditTable.Queue queue, AuditRow row, long newest) {
    if (row.number() <= previous || row.number() > newest || AuditTable.Queue.of(row) != queue) {
      inspection.problem("audit row " + row.number() + " is out of place among the " + queue);
    }
    previous = row.number();
  }
}
