package io.distfs.rules.query;

import io.distfs.rules.row.CorruptStateException;
import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.DentryCodec;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Lease;
import io.distfs.shared.message.Query;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Path walks and listings. Stateless. */
final class DirectoryReader {
  /** So many entries are got one by one sooner than a cursor is opened. */
  private static final int FEW_COOKIES = 8;

  private DirectoryReader() {}

  static Answer lookup(Records records, Query.Lookup query) {
    List<FileName> names = query.names();
    Refusal.when(names.isEmpty() || names.size() > Query.CHAIN_MAX, Errno.EINVAL);
    Refusal.when(query.pageEntries() < 0 || query.pageEntries() > Query.PAGE_MAX, Errno.EINVAL);
    List<Attributes> steps = new ArrayList<>(names.size());
    Inode directory = records.require(query.base());
    for (int i = 0; i < names.size(); i++) {
      if (!directory.isDirectory()) {
        return new Answer.Chain(steps, Errno.ENOTDIR, List.of());
      }
      FileName name = names.get(i);
      boolean last = i == names.size() - 1;
      List<DirectoryEntry> page =
          last ? page(records, directory.id, name, query.pageEntries()) : List.of();
      Dentry entry = records.dentry(directory.id, name);
      if (entry == null) {
        return new Answer.Chain(steps, Errno.ENOENT, page);
      }
      Inode found = linked(records, entry.inode());
      steps.add(found.attributes());
      if (last) {
        return new Answer.Chain(
            steps,
            Errno.OK,
            page,
            query.withMap() ? FileMapReader.readSmall(records, found) : null);
      }
      directory = found;
    }
    throw new IllegalStateException("a walk of " + names.size() + " names did not end");
  }

  static Answer.Listing list(Records records, Query.ReadDirectory query) {
    Refusal.when(query.entriesMax() < 1 || query.cookie() < 0, Errno.EINVAL);
    Inode directory = records.require(query.directory());
    Refusal.when(!directory.isDirectory(), Errno.ENOTDIR);
    int limit = Math.min(query.entriesMax(), Query.PAGE_MAX);
    List<DirectoryEntry> entries = new ArrayList<>();
    List<Dentry> found = behind(records, directory, query.cookie(), limit + 1);
    for (Dentry dentry : found.subList(0, Math.min(limit, found.size()))) {
      entries.add(entry(records, dentry, query.withAttributes()));
    }
    boolean end = found.size() <= limit;
    return new Answer.Listing(directory.attributes(), new InodeId(directory.parent), entries, end);
  }

  /** The first entries behind a cookie. */
  private static List<Dentry> behind(Records records, Inode directory, long cookie, int countMax) {
    long last = directory.nextCookie - 1;
    List<Dentry> found = new ArrayList<>();
    if (last - cookie <= FEW_COOKIES) {
      for (long before = cookie; before < last && found.size() < countMax; before++) {
        Dentry dentry = records.entryAt(directory.id, before + 1);
        if (dentry != null) {
          found.add(dentry);
        }
      }
      return found;
    }
    byte[] from = Keys.cookie(directory.id, cookie + 1);
    try (MetaReader.Cursor cursor =
        records.reader().scan(Table.COOKIE, from, Keys.after(directory.id))) {
      while (found.size() < countMax && cursor.next()) {
        long at = Keys.numberAt(cursor.key(), Long.BYTES);
        found.add(DentryCodec.decodeCookie(at, cursor.value()));
      }
    }
    return found;
  }

  /** Ends where the next might bring more inodes than one answer has leases for. */
  static Answer listAll(Records records, Query.ReadDirectories query) {
    Refusal.when(query.directories().isEmpty(), Errno.EINVAL);
    List<Answer.Listing> listings = new ArrayList<>();
    int inodes = 0;
    for (InodeId directory : query.directories()) {
      boolean isFull = inodes + 1 + Query.PAGE_MAX > Lease.LEASES_MAX;
      if (isFull || (!listings.isEmpty() && !isDirectory(records, directory))) {
        break;
      }
      listings.add(list(records, new Query.ReadDirectory(directory, 0, Query.PAGE_MAX, true)));
      inodes += 1 + listings.getLast().entries().size();
    }
    return new Answer.Listings(listings);
  }

  /** Omitted directories count toward the limit too, so that it bounds the work. */
  static Answer listSmall(Records records, List<InodeId> directories, boolean withAttributes) {
    List<Answer.Listing> listings = new ArrayList<>();
    int inodes = 0;
    for (InodeId id : directories) {
      Inode directory = records.inode(id);
      if (directory == null || !directory.isDirectory()) {
        continue;
      }
      List<Dentry> found = behind(records, directory, 0, Query.GetListings.ENTRIES_MAX + 1);
      inodes += 1 + found.size();
      if (inodes > Lease.LEASES_MAX) {
        break;
      }
      if (found.size() <= Query.GetListings.ENTRIES_MAX) {
        List<DirectoryEntry> entries =
            found.stream()
                .map(one -> entry(records, one, withAttributes || one.type() == FileType.DIRECTORY))
                .toList();
        listings.add(
            new Answer.Listing(
                directory.attributes(), new InodeId(directory.parent), entries, true));
      }
    }
    return new Answer.Listings(listings);
  }

  private static boolean isDirectory(Records records, InodeId id) {
    Inode inode = records.inode(id);
    return inode != null && inode.isDirectory();
  }

  /** From a name on in name order, and from the first name on where there is room for more. */
  private static List<DirectoryEntry> page(
      Records records, InodeId directory, FileName first, int limit) {
    List<DirectoryEntry> entries = new ArrayList<>();
    if (limit > 0) {
      byte[] middle = Keys.dentry(directory, first);
      addEntries(records, middle, Keys.after(directory), limit, entries);
      addEntries(records, Keys.of(directory), middle, limit, entries);
    }
    return entries;
  }

  private static void addEntries(
      Records records, byte[] from, byte[] to, int limit, List<DirectoryEntry> entries) {
    if (entries.size() == limit) {
      return;
    }
    try (MetaReader.Cursor cursor = records.reader().scan(Table.DENTRY, from, to)) {
      while (entries.size() < limit && cursor.next()) {
        FileName name = DentryCodec.name(Keys.tail(cursor.key()));
        entries.add(entry(records, DentryCodec.decodeDentry(name, cursor.value()), true));
      }
    }
  }

  private static DirectoryEntry entry(Records records, Dentry dentry, boolean withAttributes) {
    @Nullable Attributes attributes =
        withAttributes ? linked(records, dentry.inode()).attributes() : null;
    return new DirectoryEntry(
        dentry.name(), dentry.cookie(), dentry.inode(), dentry.type(), attributes);
  }

  private static Inode linked(Records records, InodeId id) {
    Inode inode = records.inode(id);
    if (inode == null) {
      throw new CorruptStateException("an entry names inode " + id + ", which does not exist");
    }
    return inode;
  }
}
