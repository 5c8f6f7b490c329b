package io.distfs.rules.row;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The tables as records: one typed read each. Thread-safe if its reader is, unless it has {@link
 * Ancestors}.
 */
public final class Records {
  private final MetaReader reader;
  private final @Nullable Ancestors ancestors;

  public Records(MetaReader reader) {
    this(reader, null);
  }

  /** For work that climbs from many inodes. */
  public Records(MetaReader reader, @Nullable Ancestors ancestors) {
    this.reader = reader;
    this.ancestors = ancestors;
  }

  public MetaReader reader() {
    return reader;
  }

  public @Nullable Inode inode(InodeId id) {
    byte[] value = reader.get(Table.INODE, Keys.of(id));
    return value == null ? null : InodeCodec.decode(id, value);
  }

  /** As {@link #inode}, on a climb to the root. The result may be shared: do not change it. */
  public @Nullable Inode ancestor(InodeId id) {
    return ancestors == null ? inode(id) : ancestors.get(id, this);
  }

  /** An inode that a request references: ESTALE if it does not exist. */
  public Inode require(InodeId id) {
    Inode inode = inode(id);
    if (inode == null) {
      throw new Refusal(Errno.ESTALE);
    }
    return inode;
  }

  /** Whether {@code ancestor} lies on the way from {@code directory} to the root, or is it. */
  public boolean isWithin(Inode directory, InodeId ancestor) {
    return isWithin(directory, ancestor, Long.MAX_VALUE);
  }

  /** The same, but refused with EXDEV if that takes more steps. */
  public boolean isWithin(Inode directory, InodeId ancestor, long stepsMax) {
    Inode at = directory;
    for (long steps = 0; !at.id.equals(ancestor); steps++) {
      Refusal.when(steps > stepsMax, Errno.EXDEV);
      if (at.id.equals(InodeId.ROOT) || at.nlink == 0) {
        return false;
      }
      InodeId parent = new InodeId(at.parent);
      at = ancestor(parent);
      if (at == null) {
        throw new CorruptStateException("a directory lies in inode " + parent + ", which is none");
      }
    }
    return true;
  }

  public @Nullable Dentry dentry(InodeId directory, FileName name) {
    byte[] value = reader.get(Table.DENTRY, Keys.dentry(directory, name));
    return value == null ? null : DentryCodec.decodeDentry(name, value);
  }

  public @Nullable Dentry entryAt(InodeId directory, long cookie) {
    byte[] value = reader.get(Table.COOKIE, Keys.cookie(directory, cookie));
    return value == null ? null : DentryCodec.decodeCookie(cookie, value);
  }

  byte @Nullable [] xattr(InodeId inode, ByteString name) {
    return reader.get(Table.XATTR, Keys.xattr(inode, name));
  }

  /** The row that holds an extent's data: that of its block or, for an alias, of the original. */
  public @Nullable BlockRecord resolve(BlockId block) {
    BlockRecord record = block(block);
    Alias alias = record == null ? Alias.read(reader, block) : null;
    return alias == null ? record : block(alias.original());
  }

  public @Nullable BlockRecord block(BlockId block) {
    byte[] value = reader.get(Table.BLOCK, Keys.of(block.value()));
    return value == null ? null : BlockRecord.decode(block, value);
  }

  public @Nullable BlockInfo blockInfo(BlockId block) {
    BlockRecord record = block(block);
    return record == null ? null : record.info();
  }

  /** As {@link #resolve} for the block of a stored extent, which must exist. */
  public BlockRecord referenced(BlockId block) {
    BlockRecord record = resolve(block);
    if (record == null) {
      throw new CorruptStateException("an extent names block " + block + ", not in the table");
    }
    return record;
  }

  public @Nullable OrphanRecord orphan(long sequence) {
    byte[] value = reader.get(Table.ORPHAN, Keys.of(sequence));
    return value == null ? null : OrphanRecord.decode(sequence, value);
  }

  public @Nullable SessionState session(SessionId session) {
    byte[] value = reader.get(Table.SESSION, Keys.session(Keys.SESSION_STATE_TAG, session));
    return value == null ? null : SessionState.decode(session, value);
  }

  public @Nullable SessionIdentity identity(SessionId session) {
    byte[] value =
        reader.get(Table.SESSION, Keys.tagged(Keys.SESSION_IDENTITY_TAG, session.value()));
    return value == null ? null : SessionIdentity.decode(session, value);
  }

  public Grants grants(SessionId session) {
    byte[] value = reader.get(Table.SESSION, Keys.session(Keys.SESSION_GRANTS_TAG, session));
    return value == null ? Grants.EMPTY : Grants.decode(value);
  }

  public Counters counters() {
    Counters counters = Counters.decode(meta(Keys.META_COUNTERS, "counters"));
    byte[] reserved = reader.get(Table.META, Keys.META_RESERVED);
    counters.reservedBytes = reserved == null ? 0 : NumberCodec.decode(reserved);
    return counters;
  }

  public Applied applied() {
    return Applied.decode(meta(Keys.META_APPLIED, "applied index"));
  }

  public ClusterMap clusterMap() {
    return ClusterMapCodec.decode(meta(Keys.META_CLUSTER, "cluster map"));
  }

  public Members members() {
    byte[] value = reader.get(Table.META, Keys.META_MEMBERS);
    return value == null ? Members.bornWith(clusterMap()) : MembersCodec.decode(value);
  }

  /** The clusters that this state was of before, oldest first. */
  public List<ClusterId> formerClusters() {
    byte[] value = reader.get(Table.META, Keys.META_FORMER);
    return value == null ? List.of() : FormerClustersCodec.decode(value);
  }

  /** The level of the rules for the next entry. */
  public int level() {
    return Level.ofFormat(format());
  }

  long format() {
    return NumberCodec.decode(meta(Keys.META_FORMAT, "format version"));
  }

  private byte[] meta(byte[] key, String what) {
    byte[] value = reader.get(Table.META, key);
    if (value == null) {
      throw new CorruptStateException("the state has no " + what + ": was it ever formatted?");
    }
    return value;
  }
}
