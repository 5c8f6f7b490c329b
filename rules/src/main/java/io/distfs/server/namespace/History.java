package io.distfs.server.namespace;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.SettingsOwner;

/**
 * Copies a row to {@link Table#HISTORY} before it is replaced or deleted, if a snapshot contains
 * it. Sits below the rules, in {@link MetaTransaction}, so a refusal undoes it with everything
 * else. Confined to one log entry.
 */
final class History {
  private final Transition transition;

  History(Transition transition) {
    this.transition = transition;
  }

  /** The birth of rows written now: a snapshot taken in this very entry contains them. */
  long birth() {
    return transition.containment().counters().newest() + 1;
  }

  void preserve(Table table, byte[] key) {
    preserve(table, key, key);
  }

  /** In the history they are filed under the directory, like all else that it has. */
  void preserveSettings(InodeId directory) {
    preserve(Table.SETTINGS, Keys.of(directory), StoredSettings.key(SettingsOwner.of(directory)));
  }

  private void preserve(Table table, byte[] key, byte[] storedKey) {
    MetaTransaction transaction = transition.transaction();
    long last = transition.containment().newest(new InodeId(Keys.numberAt(key, 0)));
    byte[] old = last == 0 ? null : transaction.get(table, storedKey);
    if (old == null || Birth.of(old) > last) {
      return;
    }
    byte[] historyKey = HistoryKey.of(table, key, last);
    Pin pin = Pin.of(historyKey, old);
    transaction.put(Table.HISTORY, historyKey, old);
    pin.store(transaction, last, historyKey);
    transition.countHistory(old.length);
    if (table == Table.EXTENT) {
      Blocks.addReferences(transition, HistoryKey.extent(historyKey, old).block(), 1);
    } else if (table == Table.INLINE) {
      transition.counters().inlineBytes += pin.bytes();
    } else if (table == Table.COOKIE) {
      transaction.put(
          Table.LINK, HistoryKey.link(historyKey, old), NumberCodec.encode(pin.birth()));
    }
  }

  /** Deletes a history row that no snapshot needs, and what {@link #preserve} added for it. */
  static void discard(Transition transition, byte[] historyKey, Pin pin) {
    MetaTransaction transaction = transition.transaction();
    Table table = HistoryKey.table(historyKey);
    if (table == Table.EXTENT) {
      Blocks.dropReference(
          transition, HistoryKey.extent(historyKey, row(transaction, historyKey)).block());
    } else if (table == Table.INLINE) {
      transition.counters().inlineBytes -= pin.bytes();
    } else if (table == Table.COOKIE) {
      transaction.delete(Table.LINK, HistoryKey.link(historyKey, row(transaction, historyKey)));
    }
    transaction.delete(Table.HISTORY, historyKey);
  }

  /** The history row of a pin. */
  static byte[] row(MetaReader reader, byte[] historyKey) {
    byte[] value = reader.get(Table.HISTORY, historyKey);
    if (value == null) {
      throw new CorruptStateException(
          "pinned history row " + Inspection.hex(historyKey) + " is missing");
    }
    return value;
  }
}
