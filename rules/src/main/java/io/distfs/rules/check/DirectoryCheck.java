package io.distfs.rules.check;

import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.DentryCodec;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.InodeCodec;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Table;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.id.InodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Every entry ↔ its cookie ↔ its inode; every directory hangs below the root. One run. */
final class DirectoryCheck {
  /** Some 60 bytes each. */
  private static final int HANGING_MAX = 1 << 19;

  private final Inspection inspection;
  private final Records records;
  private final Relations relations;
  private @Nullable Inode directory;

  DirectoryCheck(Inspection inspection) {
    this.inspection = inspection;
    this.records = inspection.records();
    this.relations = inspection.relations();
  }

  void run() {
    inspection.each(Table.DENTRY, this::dentry);
    if (relations.entries.hasSuspects()) {
      inspection.each(Table.COOKIE, this::cookie);
    }
    checkReachable();
  }

  private void dentry(byte[] key, byte[] value) {
    InodeId in = new InodeId(Keys.numberAt(key, 0));
    Dentry entry = DentryCodec.decodeDentry(DentryCodec.name(Keys.tail(key)), value);
    checkDirectory(in, entry);
    if (relations.names.isSuspect(entry.inode().value())
        || relations.entries.isSuspect(in.value())) {
      search(in, entry);
    }
  }

  private static String describe(InodeId in, Dentry entry) {
    return "entry '" + entry.name() + "' of directory " + in;
  }

  private void search(InodeId in, Dentry entry) {
    String what = describe(in, entry);
    Inode child = records.inode(entry.inode());
    if (child == null) {
      inspection.problem(what + " names inode " + entry.inode() + ", which does not exist");
    } else if (child.type() != entry.type()) {
      inspection.problem(what + " is of type " + entry.type() + ", its inode of " + child.type());
    }
    Dentry byCookie = records.entryAt(in, entry.cookie());
    if (!entry.equals(byCookie)) {
      inspection.problem(what + " has cookie " + entry.cookie() + ", which leads to " + byCookie);
    }
  }

  private void checkDirectory(InodeId in, Dentry entry) {
    Inode holder = directory;
    if (holder == null || !holder.id.equals(in)) {
      holder = records.inode(in);
      directory = holder;
    }
    if (holder == null || !holder.isDirectory()) {
      inspection.problem(describe(in, entry) + " lies in what is no directory");
    } else if (entry.cookie() < DirectoryEntry.FIRST_COOKIE
        || entry.cookie() >= holder.nextCookie) {
      inspection.problem(
          describe(in, entry)
              + " has cookie "
              + entry.cookie()
              + ", want 16 to "
              + (holder.nextCookie - 1));
    }
  }

  private void cookie(byte[] key, byte[] value) {
    Keys.checkLength(key, 2 * Long.BYTES);
    InodeId in = new InodeId(Keys.numberAt(key, 0));
    Dentry entry = DentryCodec.decodeCookie(Keys.numberAt(key, Long.BYTES), value);
    if (!relations.entries.isSuspect(in.value())) {
      return;
    }
    Dentry byName = records.dentry(in, entry.name());
    if (!entry.equals(byName)) {
      inspection.problem(
          "cookie "
              + entry.cookie()
              + " of directory "
              + in
              + " leads to "
              + entry
              + ", the name to "
              + byName);
    }
  }

  /**
   * Directories that lead to one another in a circle hang below nothing. Those known to hang below
   * the root spare others the rest of the way; more than fit are forgotten and found again.
   */
  private void checkReachable() {
    Set<InodeId> hanging = new HashSet<>();
    inspection.each(
        Table.INODE,
        (key, value) -> {
          Inode inode = InodeCodec.decode(new InodeId(Keys.numberAt(key, 0)), value);
          if (inode.isDirectory() && inode.nlink > 0) {
            climb(inode, hanging);
          }
        });
  }

  private void climb(Inode from, Set<InodeId> hanging) {
    List<InodeId> way = new ArrayList<>();
    Inode at = from;
    InodeId mark = InodeId.ROOT;
    long steps = 0;
    while (at != null && !at.id.equals(InodeId.ROOT) && !hanging.contains(at.id)) {
      if (at.id.equals(mark)) {
        inspection.problem("directory " + from.id + " hangs in a circle through " + at.id);
        break;
      }
      // Brent's way to find a circle: whoever goes round one comes by the last mark again.
      if (Long.bitCount(++steps) == 1) {
        mark = at.id;
      }
      if (way.size() < HANGING_MAX) {
        way.add(at.id);
      }
      at = records.inode(new InodeId(at.parent));
    }
    if (at == null) {
      inspection.problem("directory " + from.id + " hangs below one that does not exist");
    }
    if (hanging.size() + way.size() > HANGING_MAX) {
      hanging.clear();
    }
    hanging.addAll(way);
  }
}
