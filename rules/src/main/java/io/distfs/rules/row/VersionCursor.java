package io.distfs.rules.row;

import io.distfs.shared.id.InodeId;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one inode in one table as a snapshot shows them: live rows that are old enough,
 * merged with the history rows whose range includes it. Confined to one thread.
 */
public final class VersionCursor implements MetaReader.Cursor {
  private final long snapshot;
  private final MetaReader.Cursor live;
  private final MetaReader.Cursor history;
  private Map.@Nullable Entry<byte[], byte[]> nextLive;
  private Map.@Nullable Entry<byte[], byte[]> nextOld;
  private Map.Entry<byte[], byte[]> current = Map.entry(Keys.FIRST, Keys.FIRST);
  private boolean started;

  /** The bounds are live keys; {@code to} is of the same inode, or the first key after it. */
  public VersionCursor(MetaReader reader, long snapshot, Table table, byte[] from, byte[] to) {
    InodeId inode = new InodeId(Keys.numberAt(from, 0));
    byte[] end =
        Keys.numberAt(to, 0) == inode.value()
            ? HistoryKey.bound(table, to)
            : HistoryKey.end(table, inode);
    this.snapshot = snapshot;
    this.live = reader.scan(table, from, to);
    this.history = reader.scan(Table.HISTORY, HistoryKey.bound(table, from), end);
  }

  /** One row as a snapshot shows it; null if it has none. */
  public static byte @Nullable [] get(MetaReader reader, long snapshot, Table table, byte[] key) {
    return orOlder(reader.get(table, key), reader, snapshot, table, key);
  }

  /** As {@link #get}, where the live row is at hand. */
  public static byte @Nullable [] orOlder(
      byte @Nullable [] value, MetaReader reader, long snapshot, Table table, byte[] key) {
    if (value != null && Birth.of(value) <= snapshot) {
      return value;
    }
    try (MetaReader.Cursor versions = versionsFrom(reader, snapshot, table, key)) {
      byte[] old = versions.next() ? versions.value() : null;
      return old != null && Birth.of(old) <= snapshot ? old : null;
    }
  }

  /** The history rows of a live key that were replaced after this snapshot, oldest first. */
  public static MetaReader.Cursor versionsFrom(
      MetaReader reader, long snapshot, Table table, byte[] key) {
    return reader.scan(
        Table.HISTORY,
        HistoryKey.of(table, key, snapshot),
        HistoryKey.of(table, key, Long.MAX_VALUE));
  }

  @Override
  public boolean next() {
    if (!started) {
      started = true;
      nextLive = stepLive();
      nextOld = stepHistory();
    }
    if (nextLive != null
        && (nextOld == null || Arrays.compareUnsigned(nextLive.getKey(), nextOld.getKey()) < 0)) {
      current = nextLive;
      nextLive = stepLive();
    } else if (nextOld != null) {
      current = nextOld;
      nextOld = stepHistory();
    } else {
      return false;
    }
    return true;
  }

  private Map.@Nullable Entry<byte[], byte[]> stepLive() {
    while (live.next()) {
      byte[] value = live.value();
      if (Birth.of(value) <= snapshot) {
        return Map.entry(live.key(), value);
      }
    }
    return null;
  }

  private Map.@Nullable Entry<byte[], byte[]> stepHistory() {
    while (history.next()) {
      byte[] key = history.key();
      byte[] value = HistoryKey.last(key) >= snapshot ? history.value() : null;
      if (value != null && Birth.of(value) <= snapshot) {
        return Map.entry(HistoryKey.liveKey(key), value);
      }
    }
    return null;
  }

  @Override
  public byte[] key() {
    return current.getKey();
  }

  @Override
  public byte[] value() {
    return current.getValue();
  }

  @Override
  public void close() {
    live.close();
    history.close();
  }
}
