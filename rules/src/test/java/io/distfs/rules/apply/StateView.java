package io.distfs.rules.apply;

import io.distfs.rules.inode.CacheView;
import io.distfs.rules.inode.Prediction;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.InodeCodec;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.SnapshotTable;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TrashState;
import io.distfs.rules.row.Xattrs;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The cache of a client that knows the whole state and holds every write lease. */
final class StateView implements CacheView, Prediction.Leases {
  private final MetaReader state;

  StateView(MetaReader state) {
    this.state = state;
  }

  Prediction prediction() {
    return new Prediction(this, this);
  }

  private @Nullable Inode inode(InodeId id) {
    return new Records(state).inode(id);
  }

  /** The attributes of every inode. */
  Map<InodeId, Attributes> inodes() {
    Map<InodeId, Attributes> all = new HashMap<>();
    try (MetaReader.Cursor cursor = state.scan(Table.INODE, Keys.FIRST, Keys.END)) {
      while (cursor.next()) {
        InodeId id = new InodeId(Keys.numberAt(cursor.key(), 0));
        all.put(id, InodeCodec.decode(id, cursor.value()).attributes());
      }
    }
    return all;
  }

  @Override
  public @Nullable Attributes known(InodeId id) {
    Inode inode = inode(id);
    return inode != null ? inode.attributes() : null;
  }

  @Override
  public @Nullable Attributes target(InodeId directory, FileName name) {
    InodeId id = new StateFacts(state).named(directory, name);
    return id != null ? known(id) : null;
  }

  @Override
  public boolean isFree(InodeId directory, FileName name) {
    return target(directory, name) == null;
  }

  @Override
  public boolean isEmpty(InodeId directory) {
    Inode inode = inode(directory);
    return inode != null && inode.entries == 0;
  }

  @Override
  public @Nullable InodeId parent(InodeId directory) {
    Inode inode = inode(directory);
    return inode != null ? new InodeId(inode.parent) : null;
  }

  @Override
  public @Nullable ByteString xattr(InodeId inode, ByteString name) {
    return allXattrs(inode).get(name);
  }

  @Override
  public boolean lacksXattr(InodeId inode, ByteString name) {
    return xattr(inode, name) == null;
  }

  @Override
  public Map<ByteString, ByteString> allXattrs(InodeId inode) {
    Map<ByteString, ByteString> all = new HashMap<>();
    byte[] from = Keys.xattr(inode, ByteString.EMPTY);
    byte[] to = Keys.xattr(new InodeId(inode.value() + 1), ByteString.EMPTY);
    try (MetaReader.Cursor cursor = state.scan(Table.XATTR, from, to)) {
      while (cursor.next()) {
        byte[] name = Arrays.copyOfRange(cursor.key(), from.length, cursor.key().length);
        all.put(ByteString.wrap(name), Xattrs.decodeValue(cursor.value()));
      }
    }
    return all;
  }

  /** The leader grants no write lease in the trash. */
  @Override
  public boolean mayChange(InodeId inode) {
    Records records = new Records(state);
    Inode stored = records.inode(inode);
    return stored == null || !TrashState.holds(records, stored);
  }

  /** As the leader's leases say: removing a directory with snapshots is synchronous. */
  @Override
  public boolean mayUnlink(InodeId inode) {
    return !SnapshotTable.hasAny(state, inode);
  }
}
