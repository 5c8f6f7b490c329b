package io.distfs.rules.apply;

import io.distfs.rules.row.Birth;
import io.distfs.rules.row.HistoryKey;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.Pin;
import io.distfs.rules.row.StoredSettings;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.Versioning;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.SettingsOwner;

/**
 * Copies a row to {@link Table#HISTORY} before it is replaced or deleted, if a snapshot contains
 * it. Sits below the rules, in {@link MetaTransaction}, so a refusal undoes it with everything
 * else. Confined to one log entry.
 */
final class History implements Versioning {
  private final Transition transition;

  History(Transition transition) {
    this.transition = transition;
  }

  @Override
  public long birth() {
    return transition.containment().counters().newest() + 1;
  }

  @Override
  public void preserve(Table table, byte[] key) {
    preserve(table, key, key);
  }

  /** In the history they are filed under the directory, like all else that it has. */
  @Override
  public void preserveSettings(InodeId directory) {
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
    switch (table) {
      case EXTENT ->
          Blocks.addReferences(transition, HistoryKey.extent(historyKey, old).block(), 1);
      case INLINE -> transition.counters().inlineBytes += pin.bytes();
      case COOKIE ->
          transaction.put(
              Table.LINK, HistoryKey.link(historyKey, old), NumberCodec.encode(pin.birth()));
      default -> {}
    }
  }

  /** Deletes a history row that no snapshot needs, and what {@link #preserve} added for it. */
  static void discard(Transition transition, byte[] historyKey, Pin pin) {
    MetaTransaction transaction = transition.transaction();
    Table table = HistoryKey.table(historyKey);
    switch (table) {
      case EXTENT -> {
        Extent extent = HistoryKey.extent(historyKey, Pin.historyRow(transaction, historyKey));
        if (Blocks.dropReference(transition, extent.block())) {
          transition.noteChurn(HistoryKey.inode(historyKey), 0);
        }
      }
      case INLINE -> transition.counters().inlineBytes -= pin.bytes();
      case COOKIE ->
          transaction.delete(
              Table.LINK, HistoryKey.link(historyKey, Pin.historyRow(transaction, historyKey)));
      default -> {}
    }
    transaction.delete(Table.HISTORY, historyKey);
  }
}
