package io.distfs.rules.row;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Changes not yet written, over a reader: reads see them, a command's share of them can be undone,
 * and together they become one {@link MetaStore#write}. Confined to one thread.
 *
 * <p>Arrays handed out by {@link #get} belong to the transaction and must not be changed.
 */
public final class MetaTransaction implements MetaReader {
  private final MetaReader base;
  private final Map<Table, NavigableMap<byte[], Slot>> pending = new EnumMap<>(Table.class);
  private final List<Undo> journal = new ArrayList<>();
  private final EmptyRanges linkGaps = new EmptyRanges((from, to) -> seek(Table.LINK, from, to));
  private @Nullable Versioning history;

  public MetaTransaction(MetaReader base) {
    this.base = base;
    for (Table table : Table.values()) {
      pending.put(table, new TreeMap<>(Arrays::compareUnsigned));
    }
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    Slot slot = slots(table).get(key);
    return slot != null ? slot.value() : base.get(table, key);
  }

  @Override
  public int knownLength(Table table, byte[] key) {
    Slot slot = slots(table).get(key);
    if (slot == null) {
      return base.knownLength(table, key);
    }
    byte[] value = slot.value();
    return value == null ? -1 : Birth.payloadBytes(value);
  }

  /** From now on versioned rows pass through this when they are written or deleted. */
  public void keepHistory(Versioning kept) {
    history = kept;
  }

  /** Null while there is no snapshot. */
  public @Nullable Versioning history() {
    return history;
  }

  public void put(Table table, byte[] key, byte[] value) {
    if (history != null && HistoryKey.isVersioned(table)) {
      history.preserve(table, key);
      putInPlace(table, key, history.birth(), value);
    } else {
      set(table, key, new Slot(value));
    }
  }

  public void delete(Table table, byte[] key) {
    if (history != null && HistoryKey.isVersioned(table)) {
      history.preserve(table, key);
    }
    deleteInPlace(table, key);
  }

  /** The birth of a versioned row; 0 if there is no such row, or no snapshot. */
  public long birth(Table table, byte[] key) {
    byte[] value = history == null ? null : get(table, key);
    return value == null ? 0 : Birth.of(value);
  }

  /** Writes a row without leaving history: snapshots from its birth on see the new value. */
  public void putInPlace(Table table, byte[] key, long birth, byte[] value) {
    set(table, key, new Slot(Birth.stamp(birth, value)));
  }

  /** Deletes a row without leaving history. */
  public void deleteInPlace(Table table, byte[] key) {
    set(table, key, new Slot(null));
  }

  /** From here on {@link #undo} takes changes back; what came before stays. */
  public void mark() {
    journal.clear();
  }

  /** Takes back all changes since the last {@link #mark}. */
  public void undo() {
    for (Undo undo : journal.reversed()) {
      Map<byte[], Slot> slots = slots(undo.table);
      Slot previous = undo.previous;
      if (previous == null) {
        slots.remove(undo.key);
      } else {
        slots.put(undo.key, previous);
      }
      if (undo.table == Table.LINK) {
        linkGaps.put(undo.key);
      }
    }
    journal.clear();
  }

  /** All pending changes, each key once, in order of table and key. */
  public List<MetaStore.Change> changes() {
    List<MetaStore.Change> changes = new ArrayList<>();
    pending.forEach(
        (table, slots) ->
            slots.forEach(
                (key, slot) -> changes.add(new MetaStore.Change(table, key, slot.value()))));
    return changes;
  }

  /** The pending changes of one table, in order of key. */
  public List<MetaStore.Change> changes(Table table) {
    List<MetaStore.Change> changes = new ArrayList<>();
    slots(table)
        .forEach((key, slot) -> changes.add(new MetaStore.Change(table, key, slot.value())));
    return changes;
  }

  /** The state without the pending changes. */
  public MetaReader base() {
    return base;
  }

  /** Changes made while the cursor is open are not seen by it. */
  @Override
  public Cursor scan(Table table, byte[] from, byte[] to) {
    Cursor below = base.scan(table, from, to);
    if (Arrays.compareUnsigned(from, to) >= 0) {
      return below;
    }
    Map<byte[], Slot> above = slots(table).subMap(from, true, to, false);
    if (above.isEmpty()) {
      return below;
    }
    List<Map.Entry<byte[], Slot>> frozen = new ArrayList<>(above.size());
    above.forEach((key, slot) -> frozen.add(Map.entry(key, slot)));
    return new OverlayCursor(below, frozen);
  }

  /** Unlike a scan, it copies no pending changes and reads no row ahead. */
  @Override
  public byte @Nullable [] firstKey(Table table, byte[] from, byte[] to) {
    return table == Table.LINK ? linkGaps.firstKey(from, to) : seek(table, from, to);
  }

  private byte @Nullable [] seek(Table table, byte[] from, byte[] to) {
    byte[] stored = base.firstKey(table, from, to);
    while (stored != null && slots(table).containsKey(stored)) {
      stored = base.firstKey(table, Keys.successor(stored), to);
    }
    byte[] end = stored == null ? to : stored;
    if (Arrays.compareUnsigned(from, end) < 0) {
      for (Map.Entry<byte[], Slot> change : slots(table).subMap(from, end).entrySet()) {
        if (change.getValue().value() != null) {
          return change.getKey();
        }
      }
    }
    return stored;
  }

  private void set(Table table, byte[] key, Slot slot) {
    journal.add(new Undo(table, key, slots(table).put(key, slot)));
    if (table == Table.LINK && slot.value() != null) {
      linkGaps.put(key);
    }
  }

  private NavigableMap<byte[], Slot> slots(Table table) {
    NavigableMap<byte[], Slot> slots = pending.get(table);
    if (slots == null) {
      throw new IllegalStateException("no slots for table " + table);
    }
    return slots;
  }

  /** A pending value; null is a pending delete. */
  static final class Slot {
    private final byte @Nullable [] value;

    Slot(byte @Nullable [] value) {
      this.value = value;
    }

    byte @Nullable [] value() {
      return value;
    }
  }

  /** What was pending for a key before it changed. */
  private static final class Undo {
    private final Table table;
    private final byte[] key;
    private final @Nullable Slot previous;

    Undo(Table table, byte[] key, @Nullable Slot previous) {
      this.table = table;
      this.key = key;
      this.previous = previous;
    }
  }
}
