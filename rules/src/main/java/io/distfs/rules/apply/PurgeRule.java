package io.distfs.rules.apply;

import io.distfs.rules.row.HistoryKey;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.Pin;
import io.distfs.rules.row.SnapshotCounters;
import io.distfs.rules.row.SnapshotRecord;
import io.distfs.rules.row.SnapshotTable;
import io.distfs.rules.row.Table;
import io.distfs.shared.message.Result;

/**
 * Works off the pins of a deleted snapshot: each passes to the next older snapshot that shows its
 * history row, or the row is discarded. Stateless.
 */
final class PurgeRule {
  static final int PINS_PER_COMMAND = 256;

  private PurgeRule() {}

  static Result purge(Transition transition) {
    MetaTransaction transaction = transition.transaction();
    // A snapshot that was deleted in this entry still gets pins until the entry ends.
    long number = SnapshotTable.firstDeleted(transition.containment().reader());
    byte[] position = SnapshotTable.purgePosition(transaction, number);
    if (position != null) {
      purge(transition, SnapshotTable.existing(transaction, number), position);
    }
    return new Result.Collected(0, SnapshotCounters.read(transaction).deleting() > 0);
  }

  private static void purge(Transition transition, SnapshotRecord snapshot, byte[] position) {
    MetaTransaction transaction = transition.transaction();
    long number = snapshot.number();
    long released = 0;
    try (MetaReader.Cursor pins =
        transaction.scan(Table.PIN, Pin.key(number, position), Keys.of(number + 1))) {
      for (int done = 0; pins.next(); done++) {
        byte[] historyKey = Keys.tail(pins.key());
        if (done == PINS_PER_COMMAND) {
          SnapshotTable.setPurgePosition(transaction, number, historyKey);
          SnapshotTable.put(transaction, snapshot.holding(-released));
          return;
        }
        Pin pin = Pin.decode(pins.value());
        released += pin.bytes();
        transaction.delete(Table.PIN, pins.key());
        long heir =
            transition
                .containment()
                .newestBetween(HistoryKey.inode(historyKey), pin.birth(), number);
        if (heir > 0) {
          pin.store(transaction, heir, historyKey);
        } else {
          History.discard(transition, historyKey, pin);
        }
      }
    }
    SnapshotTable.remove(transaction, snapshot);
    SnapshotCounters.read(transaction).purged().write(transaction);
  }
}
