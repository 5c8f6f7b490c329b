package io.distfs.rules.plan;

import io.distfs.rules.row.DentryCodec;
import io.distfs.rules.row.FileRange;
import io.distfs.rules.row.HistoryKey;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Table;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Lists the files below some directories, with those that only snapshots keep there. For one view
 * of the state, so that no rename can hide a file. Not thread-safe.
 */
public final class TreeFiles {
  /** Some seconds of reading. A walk over all files, which works in pages, takes larger trees. */
  private static final int ENTRIES_MAX = 4_000_000;

  /** About 20 MiB of the heap. */
  private static final int DIRECTORIES_MAX = 262_144;

  private static final int ENTRIES_PER_CHECK = 4096;

  private final MetaReader reader;
  private final Consumer<FileRange> files;
  private final Runnable check;

  /** Present and former entries together can form cycles. */
  private final Set<InodeId> seen = new HashSet<>();

  private final Queue<InodeId> unlisted = new ArrayDeque<>();
  private int entries;

  /** With a check that runs now and then, and ends the listing by throwing. */
  public TreeFiles(MetaReader reader, Consumer<FileRange> files, Runnable check) {
    this.reader = reader;
    this.files = files;
    this.check = check;
  }

  /** Passes on a file, or those of a tree. Returns false if it has to leave that to a walk. */
  public boolean list(InodeId top) {
    if (top.equals(InodeId.ROOT)) {
      return false;
    }
    files.accept(FileRange.of(top));
    enter(top);
    for (InodeId next = unlisted.poll(); next != null; next = unlisted.poll()) {
      if (!listEntries(Table.COOKIE, Keys.of(next), Keys.after(next))
          || !listEntries(
              Table.HISTORY,
              HistoryKey.bound(Table.COOKIE, Keys.of(next)),
              HistoryKey.end(Table.COOKIE, next))) {
        return false;
      }
    }
    return true;
  }

  private void enter(InodeId directory) {
    if (seen.add(directory)) {
      unlisted.add(directory);
    }
  }

  private boolean listEntries(Table table, byte[] from, byte[] to) {
    try (MetaReader.Cursor rows = reader.scan(table, from, to)) {
      while (rows.next()) {
        if (++entries > ENTRIES_MAX || seen.size() > DIRECTORIES_MAX) {
          return false;
        }
        if (entries % ENTRIES_PER_CHECK == 0) {
          check.run();
        }
        byte[] entry = rows.value();
        if (DentryCodec.type(entry) == FileType.DIRECTORY) {
          enter(DentryCodec.inode(entry));
        } else {
          files.accept(FileRange.of(DentryCodec.inode(entry)));
        }
      }
    }
    return true;
  }
}
