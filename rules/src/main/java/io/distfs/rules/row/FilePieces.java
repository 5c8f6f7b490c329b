package io.distfs.rules.row;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Remembers where the pieces of a file begin that is freed some at a time. Its removed pieces stay
 * in the store's way until a compaction drops them, and a walk from the first key on passed all of
 * them again: a database file in millions of pieces took longer with each step. Finds exactly what
 * the store would. Confined to the thread that applies the log.
 */
final class FilePieces {
  /** Files remembered: usually one is freed at a time. */
  private static final int FILES_MAX = 64;

  /** A walk over fewer pieces leaves nothing behind that would be in the way. */
  private static final int PIECES_MIN = 256;

  private final MetaReader store;
  private final Map<File, byte[]> beginnings = new Recent();

  /** The rows of one inode in one table. */
  private record File(Table table, long inode) {
    static File of(Table table, byte[] key) {
      return new File(table, Keys.numberAt(key, 0));
    }
  }

  /** Forgets what was not used for longest. */
  private static final class Recent extends LinkedHashMap<File, byte[]> {
    private static final long serialVersionUID = 1L;
    private static final float LOAD = 0.75f;

    Recent() {
      super(FILES_MAX, LOAD, true);
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<File, byte[]> eldest) {
      return size() > FILES_MAX;
    }
  }

  FilePieces(MetaReader store) {
    this.store = store;
  }

  /** As {@link MetaReader#scan}, in a table whose keys are an inode and an offset. */
  MetaReader.Cursor scan(Table table, byte[] from, byte[] to) {
    boolean fromFirst = from.length == 2 * Long.BYTES && Keys.numberAt(from, Long.BYTES) == 0;
    if (!fromFirst) {
      return store.scan(table, from, to);
    }
    File file = File.of(table, from);
    byte[] known = beginnings.get(file);
    if (known == null) {
      return new Walk(file, store.scan(table, from, to), to, false);
    }
    byte[] start = Arrays.compareUnsigned(known, to) < 0 ? known : to;
    return new Walk(file, store.scan(table, start, to), to, true);
  }

  /** This row is in the store now. */
  void put(Table table, byte[] key) {
    if (!beginnings.isEmpty()) {
      beginnings.computeIfPresent(
          File.of(table, key), (_, known) -> Arrays.compareUnsigned(key, known) < 0 ? key : known);
    }
  }

  private static byte[] greater(byte[] first, byte[] second) {
    return Arrays.compareUnsigned(first, second) < 0 ? second : first;
  }

  /** A walk from a file's first piece on. */
  private final class Walk implements MetaReader.Cursor {
    private final File file;
    private final MetaReader.Cursor stored;
    private final byte[] to;
    private final boolean known;
    private byte @Nullable [] first;
    private int pieces;

    Walk(File file, MetaReader.Cursor stored, byte[] to, boolean known) {
      this.file = file;
      this.stored = stored;
      this.to = to;
      this.known = known;
    }

    @Override
    public boolean next() {
      boolean found = stored.next();
      if (first == null) {
        first = found ? stored.key() : to;
      }
      pieces += found ? 1 : 0;
      return found;
    }

    @Override
    public byte[] key() {
      return stored.key();
    }

    @Override
    public byte[] value() {
      return stored.value();
    }

    @Override
    public void close() {
      stored.close();
      if (first != null && (known || pieces >= PIECES_MIN)) {
        beginnings.merge(file, first, FilePieces::greater);
      }
    }
  }
}
