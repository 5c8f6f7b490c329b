package io.distfs.rules.query;

import io.distfs.rules.row.BigEndian;
import io.distfs.rules.row.Containment;
import io.distfs.rules.row.DentryCodec;
import io.distfs.rules.row.HistoryKey;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.InodeCodec;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.SnapshotLinks;
import io.distfs.rules.row.SnapshotRecord;
import io.distfs.rules.row.SnapshotTable;
import io.distfs.rules.row.StoredSettings;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.VersionCursor;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Query;
import io.distfs.shared.setting.SettingsOwner;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Shows snapshots as ordinary rows under the ids of {@link SnapshotIds}, beside the live ones, so
 * that every query works on them unchanged. A scan must stay within one virtual inode, and scans of
 * live directories never show {@code .snapshots}. Not thread-safe.
 */
public final class SnapshotReader implements MetaReader {
  private final MetaReader base;

  /** The entries of files whose primary one is not in the snapshot, for the rest of a listing. */
  private final Map<InodeId, SnapshotLinks.Link> found = new HashMap<>();

  /** The directory whose entries were read last: the files that are read next have a link there. */
  private @Nullable InodeId listed;

  private @Nullable Containment containment;
  private @Nullable ReachCache cache;

  /** Over the state between two log entries. */
  public SnapshotReader(MetaReader base) {
    this.base = base;
  }

  /** The same, for one of many requests: a walk down a snapshot then needs no climbs. */
  public SnapshotReader(MetaReader base, @Nullable ReachCache cache) {
    this.base = base;
    this.cache = cache;
  }

  /** Over pending changes, with the containment from before them. */
  public SnapshotReader(MetaReader base, Containment containment) {
    this.base = base;
    this.containment = containment;
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    if (table == Table.SETTINGS) {
      return settings(key);
    }
    InodeId id = virtualInode(table, key);
    if (id == null) {
      byte[] value = base.get(table, key);
      return value == null && HistoryKey.isVersioned(table)
          ? SnapshotDirectory.ownEntry(base, table, key)
          : value;
    }
    InodeId live = SnapshotIds.live(id);
    if (SnapshotIds.slot(id) == 0) {
      return SnapshotDirectory.get(base, live, table, key);
    }
    SnapshotRecord snapshot = snapshotOf(id);
    byte[] value =
        snapshot == null
            ? null
            : VersionCursor.get(base, snapshot.number(), table, withInode(key, live));
    if (snapshot == null || value == null) {
      return null;
    }
    noteListed(table, live);
    return table == Table.INODE
        ? inode(snapshot, InodeCodec.decode(live, value))
        : translated(snapshot.number(), table, value);
  }

  @Override
  public Cursor scan(Table table, byte[] from, byte[] to) {
    InodeId id = virtualInode(table, from);
    if (id != null && SnapshotIds.slot(id) == 0) {
      return SnapshotDirectory.scan(base, SnapshotIds.live(id), table, from, to);
    }
    SnapshotRecord snapshot = id == null ? null : snapshotOf(id);
    if (id == null || snapshot == null) {
      return base.scan(table, from, to);
    }
    InodeId live = SnapshotIds.live(id);
    noteListed(table, live);
    byte[] end = Keys.numberAt(to, 0) == id.value() ? withInode(to, live) : Keys.after(live);
    return new Translated(
        new VersionCursor(base, snapshot.number(), table, withInode(from, live), end),
        snapshot.number(),
        table,
        id);
  }

  @Override
  public byte @Nullable [] firstKey(Table table, byte[] from, byte[] to) {
    return HistoryKey.isVersioned(table)
        ? MetaReader.super.firstKey(table, from, to)
        : base.firstKey(table, from, to);
  }

  private void noteListed(Table table, InodeId directory) {
    if (table == Table.DENTRY || table == Table.COOKIE) {
      listed = directory;
    }
  }

  private byte @Nullable [] settings(byte[] key) {
    InodeId id = new InodeId(Keys.numberAt(key, 1));
    SnapshotRecord snapshot = SnapshotIds.isVirtual(id) ? snapshotOf(id) : null;
    if (snapshot == null) {
      return base.get(Table.SETTINGS, key);
    }
    InodeId live = SnapshotIds.live(id);
    byte[] value = base.get(Table.SETTINGS, StoredSettings.key(SettingsOwner.of(live)));
    return VersionCursor.orOlder(value, base, snapshot.number(), Table.SETTINGS, Keys.of(live));
  }

  private @Nullable SnapshotRecord snapshotOf(InodeId virtual) {
    SnapshotRecord snapshot = SnapshotTable.inSlot(base, SnapshotIds.slot(virtual));
    return snapshot == null || snapshot.isDeleted() ? null : snapshot;
  }

  /** The inode with a parent inside the snapshot; null if the snapshot does not contain it. */
  private byte @Nullable [] inode(SnapshotRecord snapshot, Inode inode) {
    long number = snapshot.number();
    Containment known = containment == null ? new Containment(base) : containment;
    containment = known;
    if (number > known.counters().newest()) {
      return null; // taken in the entry that is being applied, and not final yet
    }
    if (inode.id.equals(snapshot.directory())) {
      InodeId parent = snapshot.name() == null ? inode.id : SnapshotIds.listOf(inode.id);
      return withParent(inode, parent, SnapshotDirectory.cookie(number));
    }
    InodeId primary = new InodeId(inode.parent);
    if (inode.parentCookie != 0
        && (isCached(snapshot, primary) || known.contains(number, primary))) {
      if (cache != null) {
        cache.add(root(snapshot), primary, number);
        if (inode.isDirectory()) {
          cache.add(root(snapshot), inode.id, number);
        }
      }
      return withParent(inode, SnapshotIds.of(number, primary), inode.parentCookie);
    }
    if (found.size() == Query.PAGE_MAX) {
      found.clear();
    }
    SnapshotLinks.Link link =
        found.computeIfAbsent(
            SnapshotIds.of(number, inode.id), _ -> otherLink(snapshot, inode.id, known));
    return link == null
        ? null
        : withParent(inode, SnapshotIds.of(number, link.directory()), link.cookie());
  }

  private SnapshotLinks.@Nullable Link otherLink(
      SnapshotRecord snapshot, InodeId inode, Containment known) {
    InodeId root = root(snapshot);
    InodeId last = SnapshotIds.live(cache == null ? root : cache.lastLink(root, inode));
    MetaReader before = known.reader();
    SnapshotLinks.Link link =
        new SnapshotLinks(before, inode, new Records(before).inode(inode), snapshot.number())
            .find(
                listed == null ? last : listed,
                one -> isCached(snapshot, one) || known.contains(snapshot.number(), one));
    if (link != null && cache != null) {
      cache.addLink(root, inode, link.directory());
    }
    return link;
  }

  private boolean isCached(SnapshotRecord snapshot, InodeId directory) {
    return cache != null && cache.has(root(snapshot), directory, snapshot.number());
  }

  private static InodeId root(SnapshotRecord snapshot) {
    return SnapshotIds.of(snapshot.number(), snapshot.directory());
  }

  /**
   * Skips the ancestors within a snapshot that set nothing. A restore or backup asks for the
   * settings of every directory, after those of its parent.
   */
  InodeId nextWithSettings(InodeId directory) {
    SnapshotRecord snapshot = SnapshotIds.isVirtual(directory) ? snapshotOf(directory) : null;
    if (cache == null || snapshot == null) {
      return directory;
    }
    InodeId root = root(snapshot);
    InodeId at = directory;
    while (!at.equals(root) && settings(StoredSettings.key(SettingsOwner.of(at))) == null) {
      InodeId known = cache.settings(root, SnapshotIds.live(at), snapshot.number());
      at = known != null ? known : new InodeId(new Records(this).require(at).parent);
    }
    cache.add(root, SnapshotIds.live(directory), snapshot.number(), at);
    return at;
  }

  private static byte[] withParent(Inode inode, InodeId parent, long cookie) {
    inode.parent = parent.value();
    inode.parentCookie = cookie;
    return InodeCodec.encode(inode);
  }

  private static byte[] translated(long snapshot, Table table, byte[] value) {
    return table == Table.DENTRY || table == Table.COOKIE
        ? DentryCodec.withInode(value, SnapshotIds.of(snapshot, DentryCodec.inode(value)))
        : value;
  }

  private static @Nullable InodeId virtualInode(Table table, byte[] key) {
    if (key.length < Long.BYTES || !HistoryKey.isVersioned(table)) {
      return null;
    }
    InodeId id = new InodeId(Keys.numberAt(key, 0));
    return SnapshotIds.isVirtual(id) ? id : null;
  }

  private static byte[] withInode(byte[] key, InodeId inode) {
    byte[] changed = key.clone();
    BigEndian.putLong(changed, 0, inode.value());
    return changed;
  }

  private record Translated(Cursor rows, long snapshot, Table table, InodeId id) implements Cursor {
    @Override
    public boolean next() {
      return rows.next();
    }

    @Override
    public byte[] key() {
      return withInode(rows.key(), id);
    }

    @Override
    public byte[] value() {
      return translated(snapshot, table, rows.value());
    }

    @Override
    public void close() {
      rows.close();
    }
  }
}
