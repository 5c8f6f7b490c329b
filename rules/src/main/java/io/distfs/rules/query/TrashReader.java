package io.distfs.rules.query;

import io.distfs.rules.inode.Permission;
import io.distfs.rules.inode.Protection;
import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.DentryCodec;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Links;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TrashRecord;
import io.distfs.rules.row.TrashState;
import io.distfs.rules.row.TrashTable;
import io.distfs.rules.row.UsageCount;
import io.distfs.rules.row.UsageRow;
import io.distfs.rules.row.Xattrs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.TrashEntry;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Answers {@link Query.ListTrash}. The directories of the trash are protected as the originals
 * were, so their permissions decide what a user sees. One page.
 */
final class TrashReader {
  private static final int VISITS_MAX = 4_096;

  private final Records records;
  private final MetaReader reader;
  private final Query.ListTrash query;
  private final TrashState state;
  private final @Nullable InodeId root;
  private final List<TrashEntry> entries = new ArrayList<>();

  TrashReader(Records records, Query.ListTrash query) {
    this.records = records;
    this.reader = records.reader();
    this.query = query;
    this.state = TrashState.of(reader);
    this.root = state.rootIn(records);
  }

  Answer page() {
    long cookie;
    if (root == null) {
      cookie = 0;
    } else if (!query.directory().equals(query.base())) {
      cookie = list(reachable(query.directory()));
    } else if (query.base().equals(InodeId.ROOT)) {
      cookie = list(records.require(root));
    } else {
      cookie = listPaths();
    }
    return new Answer.Trash(
        entries, cookie, root == null ? 0 : root.value(), state.request().open(), state.pending());
  }

  private Inode reachable(InodeId id) {
    Inode directory = records.require(id);
    Refusal.when(!isReachable(directory), Errno.EACCES);
    return directory;
  }

  /**
   * Above the base, a directory that is protected as it is today is no obstacle: the user has
   * reached the base, perhaps by a mount of a subdirectory.
   */
  private boolean isReachable(Inode directory) {
    boolean isAboveBase = false;
    Inode at = directory;
    for (int depth = 0; at != null && at.isDirectory() && depth <= TrashTable.DEPTH_MAX; depth++) {
      if (at.id.equals(root)) {
        return isAboveBase || (query.base().equals(InodeId.ROOT) && allows(at, Permission.SEARCH));
      }
      TrashRecord record = TrashTable.record(reader, at.id);
      InodeId original =
          record != null && record.kind() == TrashRecord.Kind.PATH ? record.origin().inode() : null;
      Inode live = original == null || !isAboveBase ? null : records.inode(original);
      if (!allows(at, Permission.SEARCH) && (live == null || !isAsToday(at, live))) {
        return false;
      }
      isAboveBase |= query.base().equals(original);
      InodeId parent = UsageRow.parent(at);
      at = parent == null ? null : records.inode(parent);
    }
    return false;
  }

  private boolean isAsToday(Inode path, Inode live) {
    return TrashPath.grantsSameAccess(records, path, live)
        && records.isWithin(records.require(query.base()), live.id);
  }

  private long listPaths() {
    InodeId below = new InodeId(query.cookie() == 0 ? Long.MAX_VALUE : query.cookie());
    List<InodeId> paths = TrashTable.paths(reader, query.base(), below, Answer.Trash.ENTRIES_MAX);
    for (InodeId id : paths) {
      Inode path = records.require(id);
      Dentry entry =
          path.nlink == 0 ? null : Links.entryIn(records, path, new InodeId(path.parent));
      if (entry != null && isReachable(path)) {
        entries.add(describe(entry, path, false));
      }
    }
    return paths.size() < Answer.Trash.ENTRIES_MAX ? 0 : paths.getLast().value();
  }

  private long list(Inode directory) {
    Refusal.when(!allows(directory, Permission.SEARCH), Errno.EACCES);
    boolean mayList = allows(directory, Permission.READ);
    boolean mayChange = allows(directory, Permission.WRITE);
    Credentials user = query.user();
    try (MetaReader.Cursor rows =
        reader.scan(
            Table.COOKIE,
            Keys.cookie(directory.id, query.cookie() + 1),
            Keys.after(directory.id))) {
      for (int visits = 1; rows.next(); visits++) {
        Dentry entry =
            DentryCodec.decodeCookie(Keys.numberAt(rows.key(), Long.BYTES), rows.value());
        Inode inode = records.require(entry.inode());
        boolean isOwn = user.isRoot() || inode.uid == user.uid();
        if (isOwn
            || (mayList
                && allows(inode, inode.isDirectory() ? Permission.SEARCH : Permission.READ))) {
          boolean mayMove =
              mayChange
                  && Protection.stickyBitAllows(directory.mode, directory.uid, inode.uid, user)
                  && allows(inode, Permission.READ)
                  && (!inode.isDirectory() || allows(inode, Permission.WRITE));
          entries.add(describe(entry, inode, isOwn || mayMove));
        }
        if (visits == VISITS_MAX || entries.size() == Answer.Trash.ENTRIES_MAX) {
          return entry.cookie();
        }
      }
    }
    return 0;
  }

  private TrashEntry describe(Dentry entry, Inode inode, boolean isRestorable) {
    TrashRecord record = TrashTable.record(reader, inode.id);
    TrashEntry.Kind kind = TrashEntry.Kind.FILE;
    long bytes = inode.allocatedBytes;
    if (inode.isDirectory()) {
      kind =
          record != null && record.kind() == TrashRecord.Kind.TREE
              ? kindOfTree(inode, record)
              : TrashEntry.Kind.PATH;
      UsageCount count = UsageCount.read(reader);
      bytes =
          count != null && count.isDone() && allows(inode, Permission.READ)
              ? UsageRow.read(reader, SettingsOwner.of(inode.id)).total().bytes()
              : -1;
    }
    return new TrashEntry(
        new TrashEntry.Stored(inode.id, entry.cookie(), entry.name()),
        kind,
        new TrashEntry.Removal(
            formerName(entry, inode, record),
            record == null ? 0 : record.sequence(),
            record == null ? inode.ctime.seconds() : record.removedSeconds()),
        bytes,
        isRestorable);
  }

  private TrashEntry.Kind kindOfTree(Inode tree, TrashRecord record) {
    InodeId original = record.origin().inode();
    boolean isPartial =
        tree.id.equals(TrashTable.tree(reader, original))
            && (TrashTable.pendingChildren(reader, original) > 0
                || TrashTable.hasRun(reader, original, record.origin().contentRun()));
    return isPartial ? TrashEntry.Kind.PARTIAL_TREE : TrashEntry.Kind.TREE;
  }

  /** The record of a hard link, or of a directory from below level 15, may be another name's. */
  private static FileName formerName(Dentry entry, Inode inode, @Nullable TrashRecord record) {
    FileName name = entry.name();
    if (record == null || name.byteAt(name.length() - 1) != '~') {
      return name;
    }
    boolean isOwn =
        inode.isDirectory() ? record.kind() != TrashRecord.Kind.PLAIN : inode.nlink == 1;
    return isOwn ? record.name() : TrashPath.withoutSuffix(name);
  }

  private boolean allows(Inode inode, Permission permission) {
    ByteString acl = Xattrs.get(records, inode, AccessListNames.ACCESS);
    return permission.isGranted(
        inode.attributes(), acl == null ? ByteString.EMPTY : acl, query.user());
  }
}
