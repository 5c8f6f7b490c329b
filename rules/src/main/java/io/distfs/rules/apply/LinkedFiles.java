package io.distfs.rules.apply;

import io.distfs.rules.row.DentryCodec;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.LinkGroups;
import io.distfs.rules.row.Links;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Table;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the files below a directory that have several hard links, with bounded work: by walking a
 * small tree, or else by reading all further links of the filesystem. From level 17 the links of a
 * file in one directory count as one. One search.
 */
final class LinkedFiles {
  private static final int ENTRIES_MAX = 16_384;
  static final int LINKS_MAX = 32_768;

  /** Most of them are former entries that snapshots keep, which cost little to pass. */
  private static final int ROWS_MAX = 1_000_000;

  /** Of the attempt that precedes the walk, which must cost a small tree little. */
  private static final int ROWS_FIRST = 1024;

  private final Transition transition;
  private final InodeId top;
  private final Set<InodeId> found = new LinkedHashSet<>();
  private final Map<InodeId, Boolean> isBelow = new HashMap<>();

  LinkedFiles(Transition transition, InodeId top) {
    this.transition = transition;
    this.top = top;
  }

  /** Null if there are too many to look at. */
  @Nullable Set<InodeId> find() {
    if (countsDirectories() && readLinks(Links.FEW, ROWS_FIRST)) {
      return found; // the tree may be large only because of those links
    }
    found.clear();
    return walkTree() || readLinks(LINKS_MAX, ROWS_MAX) ? found : null;
  }

  private boolean countsDirectories() {
    return transition.level() >= Level.SAFE_DEFAULTS;
  }

  private boolean walkTree() {
    Deque<InodeId> open = new ArrayDeque<>(List.of(top));
    int visited = 0;
    long links = 0;
    while (!open.isEmpty()) {
      InodeId directory = open.pop();
      try (MetaReader.Cursor entries =
          transition.transaction().scan(Table.DENTRY, Keys.of(directory), Keys.after(directory))) {
        while (entries.next()) {
          if (++visited > ENTRIES_MAX) {
            return false;
          }
          InodeId child = DentryCodec.inode(entries.value());
          if (DentryCodec.type(entries.value()) == FileType.DIRECTORY) {
            open.push(child);
          } else if (inode(child).nlink > 1 && inode(child).parentCookie != 0 && found.add(child)) {
            links += furtherLinks(inode(child)); // the caller reads them all
            if (links > LINKS_MAX) {
              return false;
            }
          }
        }
      }
    }
    return true;
  }

  private int furtherLinks(Inode file) {
    if (!countsDirectories() || file.nlink <= Links.FEW) {
      return file.nlink - 1;
    }
    LinkGroups groups = Links.further(transition.transaction(), file.id);
    int count = 0;
    while (count <= LINKS_MAX && groups.next() != null) {
      count++;
    }
    return count;
  }

  private boolean readLinks(int linksMax, int rowsMax) {
    LinkGroups rows =
        countsDirectories()
            ? LinkGroups.between(transition.transaction(), Keys.FIRST, Keys.END)
            : LinkGroups.everyRow(transition.transaction());
    int links = 0;
    int read = 0;
    for (byte[] key; (key = rows.next()) != null; read++) {
      boolean isPresent = Links.last(key) == Links.PRESENT;
      if (read == rowsMax || (isPresent && ++links > linksMax)) {
        return false;
      }
      InodeId file = new InodeId(Keys.numberAt(key, 0));
      if (isPresent && (holds(Links.directory(key)) || holds(new InodeId(inode(file).parent)))) {
        found.add(file);
      }
    }
    return true;
  }

  /** Moving the top has changed no path below it, so the stored inodes will do. */
  private boolean holds(InodeId directory) {
    return isBelow.computeIfAbsent(directory, id -> transition.records().isWithin(inode(id), top));
  }

  private Inode inode(InodeId id) {
    return Objects.requireNonNullElseGet(transition.peek(id), () -> transition.linked(id));
  }
}
