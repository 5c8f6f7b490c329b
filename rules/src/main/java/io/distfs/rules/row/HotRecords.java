package io.distfs.rules.row;

import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The records commands meet again and again, in front of the store: counters, the sessions at work
 * and what they may use, directories being filled, files just made, orphans and locks. Without it
 * every command looked them all up in the store, which was a third of its cost on every server.
 * Confined to the thread that applies the log.
 *
 * <p>Exactly what the store holds: all writes pass {@link #written}, and a state that replaces the
 * store's has a {@code Namespace} of its own, with an empty cache. That a record is not there is
 * kept of the few of {@link Table#META} only. Arrays handed out must not be changed.
 */
public final class HotRecords implements MetaReader {
  private static final int RECORDS_MAX = 8192;

  /** Records of {@link Table#META} known not to be there; more than have names of their own. */
  private static final int ABSENT_MAX = 256;

  /** Longer values (long link targets) are left to the store; so all of it is under 12 MiB. */
  private static final int VALUE_BYTES_MAX = 1024;

  /** Orphans, and locks, at hand: as many as one session may hold; under 8 MiB of each. */
  private static final int FRONT_ROWS_MAX = 65_536;

  private final MetaReader store;
  private final Map<Key, byte[]> records = new Recent<>();

  /** Lengths of inline data written lately, in place of the data. */
  private final Map<Key, Integer> inlineLengths = new Recent<>();

  /** Keys of records of {@link Table#META} that are not there. */
  private final Set<Key> absent = new HashSet<>();

  private final FrontRows orphans;
  private final FrontRows locks;
  private final FilePieces pieces;
  private final EmptyRanges linkGaps;

  /** No orphan below this number is free; {@link #firstFree} is looked for from there on. */
  private long freeFrom;

  /** Number of the first orphan nobody holds, 0 if there is none, -1 if it is to be looked for. */
  private long firstFree = -1;

  private static final class Key {
    private static final int FNV_BASIS = 0x811C9DC5;
    private static final int FNV_PRIME = 0x01000193;

    private final Table table;
    private final byte[] bytes;

    Key(Table table, byte[] bytes) {
      this.table = table;
      this.bytes = bytes;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Key key && key.table == table && Arrays.equals(key.bytes, bytes);
    }

    /**
     * FNV-1a. {@code Arrays.hashCode} gives a few values for thousands of ids that follow each
     * other. Keys of different tables seldom look alike.
     */
    @Override
    public int hashCode() {
      int hash = FNV_BASIS;
      for (byte next : bytes) {
        hash = (hash ^ (next & 0xFF)) * FNV_PRIME;
      }
      return hash;
    }
  }

  /** Forgets what was not used for longest. */
  private static final class Recent<V> extends LinkedHashMap<Key, V> {
    private static final long serialVersionUID = 1L;
    private static final float LOAD = 0.75f;

    Recent() {
      super(RECORDS_MAX, LOAD, true);
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<Key, V> eldest) {
      return size() > RECORDS_MAX;
    }
  }

  public HotRecords(MetaReader store) {
    this.store = store;
    this.orphans = new FrontRows(store, Table.ORPHAN, FRONT_ROWS_MAX);
    this.locks = new FrontRows(store, Table.LOCK, FRONT_ROWS_MAX);
    this.pieces = new FilePieces(store);
    this.linkGaps = new EmptyRanges((from, to) -> store.firstKey(Table.LINK, from, to));
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    if (!isHot(table)) {
      return store.get(table, key);
    }
    Key named = new Key(table, key);
    byte[] value = records.get(named);
    if (value == null && !absent.contains(named)) {
      value = store.get(table, key);
      if (value != null) {
        keep(named, value);
      } else if (table == Table.META && absent.size() < ABSENT_MAX) {
        absent.add(named);
      }
    }
    return value;
  }

  @Override
  public Cursor scan(Table table, byte[] from, byte[] to) {
    return switch (table) {
      case ORPHAN -> orphans.scan(from, to);
      case LOCK -> locks.scan(from, to);
      case EXTENT, INLINE, RESERVED -> pieces.scan(table, from, to);
      case META,
          INODE,
          DENTRY,
          COOKIE,
          XATTR,
          BLOCK,
          SESSION,
          OUTCOME,
          RECLAIM,
          SETTINGS,
          SNAPSHOT,
          HISTORY,
          PIN,
          LINK,
          DEDUP,
          ALIAS,
          REFERENCE,
          AUDIT,
          USAGE,
          TRASH,
          STORE,
          LOCK_COUNT ->
          store.scan(table, from, to);
    };
  }

  @Override
  public byte @Nullable [] firstKey(Table table, byte[] from, byte[] to) {
    return table == Table.LINK
        ? linkGaps.firstKey(from, to)
        : MetaReader.super.firstKey(table, from, to);
  }

  @Override
  public int knownLength(Table table, byte[] key) {
    return table == Table.INLINE ? inlineLengths.getOrDefault(new Key(table, key), -1) : -1;
  }

  /** Number of the first orphan nobody holds, or 0. Cheap while the orphans stay as they are. */
  public long firstFreeOrphan() {
    if (firstFree < 0) {
      firstFree = findFreeOrphan();
      freeFrom = firstFree > 0 ? firstFree : new Records(this).counters().orphanSequence + 1;
    }
    return firstFree;
  }

  private long findFreeOrphan() {
    try (Cursor cursor = orphans.scan(Keys.of(freeFrom), Keys.END)) {
      while (cursor.next()) {
        long sequence = Keys.numberAt(cursor.key(), 0);
        if (OrphanRecord.decode(sequence, cursor.value()).holders() == 0) {
          return sequence;
        }
      }
    }
    return 0;
  }

  /** These changes are in the store now. */
  public void written(List<MetaStore.Change> changes) {
    for (MetaStore.Change change : changes) {
      noteWalked(change);
      if (isHot(change.table())) {
        Key key = new Key(change.table(), change.key());
        byte[] value = change.value();
        absent.remove(key);
        if (value == null) {
          records.remove(key);
        } else {
          keep(key, value);
        }
      }
    }
  }

  /** For the tables that are walked. */
  private void noteWalked(MetaStore.Change change) {
    byte[] value = change.value();
    switch (change.table()) {
      case ORPHAN -> {
        orphans.written(change.key(), value);
        if (value
            != null) { // else each move to the trash would have all pending orphans read again
          freeFrom = Math.min(freeFrom, Keys.numberAt(change.key(), 0));
        }
        firstFree = -1;
      }
      case LOCK -> locks.written(change.key(), value);
      case INLINE -> {
        Key key = new Key(Table.INLINE, change.key());
        if (value == null) {
          inlineLengths.remove(key);
        } else {
          inlineLengths.put(key, Birth.payloadBytes(value));
          pieces.put(Table.INLINE, change.key());
        }
      }
      case LINK -> {
        if (value != null) {
          linkGaps.put(change.key());
        }
      }
      case EXTENT, RESERVED -> {
        if (value != null) {
          pieces.put(change.table(), change.key());
        }
      }
      case META,
          INODE,
          DENTRY,
          COOKIE,
          XATTR,
          BLOCK,
          SESSION,
          OUTCOME,
          RECLAIM,
          SETTINGS,
          SNAPSHOT,
          HISTORY,
          PIN,
          DEDUP,
          ALIAS,
          REFERENCE,
          AUDIT,
          USAGE,
          TRASH,
          STORE,
          LOCK_COUNT -> {}
    }
  }

  private void keep(Key key, byte[] value) {
    if (value.length <= VALUE_BYTES_MAX) {
      records.put(key, value);
    } else {
      records.remove(key);
    }
  }

  /** Tables of short records that one command after the other reads. */
  private static boolean isHot(Table table) {
    return switch (table) {
      case META, INODE, USAGE, SESSION -> true;
      case DENTRY,
          COOKIE,
          EXTENT,
          INLINE,
          XATTR,
          BLOCK,
          OUTCOME,
          ORPHAN,
          RECLAIM,
          SETTINGS,
          SNAPSHOT,
          HISTORY,
          PIN,
          LINK,
          DEDUP,
          ALIAS,
          REFERENCE,
          AUDIT,
          TRASH,
          STORE ->
          false;
      case RESERVED, LOCK, LOCK_COUNT -> false;
    };
  }
}
