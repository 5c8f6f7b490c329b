package io.distfs.rules.row;

import io.distfs.shared.error.Errno;
import java.util.ArrayList;
import java.util.List;

/**
 * The audit log in {@link Table#AUDIT}: two bounded queues, so that a flood of refusals cannot push
 * out an action. Positions are consecutive, so no read passes the tombstones of dropped rows.
 *
 * <pre>
 * queue u8                → rows ever appended
 * queue u8, position i64  → {@link AuditRow}
 * </pre>
 */
public final class AuditTable {
  private final MetaReader reader;

  /** Tags and capacities are part of the format. */
  public enum Queue {
    ACTIONS(1, 65_536),
    REFUSALS(2, 4096);

    private final int tag;
    private final int capacity;

    Queue(int tag, int capacity) {
      this.tag = tag;
      this.capacity = capacity;
    }

    public int capacity() {
      return capacity;
    }

    public static Queue of(AuditRow row) {
      return row.result() == Errno.OK ? ACTIONS : REFUSALS;
    }

    private byte[] countKey() {
      return new byte[] {(byte) tag};
    }

    /** The key of a row. */
    public byte[] key(long position) {
      return Keys.tagged(tag, position);
    }
  }

  /** Over a view of the state. */
  public AuditTable(MetaReader reader) {
    this.reader = reader;
  }

  /** Adds a row, and drops the oldest one of a full queue. */
  public static void append(MetaTransaction transaction, AuditRow row) {
    Queue queue = Queue.of(row);
    long position = new AuditTable(transaction).end(queue);
    transaction.put(Table.AUDIT, queue.key(position), row.encode());
    transaction.put(Table.AUDIT, queue.countKey(), NumberCodec.encode(position + 1));
    if (position >= queue.capacity) {
      transaction.delete(Table.AUDIT, queue.key(position - queue.capacity));
    }
  }

  /** The position of the oldest row that is kept. */
  public long first(Queue queue) {
    return Math.max(0, end(queue) - queue.capacity);
  }

  /** The position of the next row. */
  public long end(Queue queue) {
    byte[] value = reader.get(Table.AUDIT, queue.countKey());
    return value == null ? 0 : NumberCodec.decode(value);
  }

  /** The number of the newest row; 0 if there is none. */
  public long newest() {
    return end(Queue.ACTIONS) + end(Queue.REFUSALS);
  }

  /** The first rows of a queue whose numbers are above this one. */
  public List<AuditRow> after(Queue queue, long number, int countMax) {
    byte[] from = queue.key(positionAfter(queue, number));
    List<AuditRow> rows = new ArrayList<>();
    try (MetaReader.Cursor cursor = reader.scan(Table.AUDIT, from, queue.key(end(queue)))) {
      while (rows.size() < countMax && cursor.next()) {
        rows.add(AuditRow.decode(cursor.value()));
      }
    }
    return rows;
  }

  private long positionAfter(Queue queue, long number) {
    long low = first(queue);
    long high = end(queue);
    while (low < high) {
      long middle = (low + high) >>> 1;
      byte[] value = reader.get(Table.AUDIT, queue.key(middle));
      if (value == null) {
        throw new CorruptStateException("audit row " + middle + " of " + queue + " is missing");
      }
      if (AuditRow.decode(value).number() > number) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }
}
