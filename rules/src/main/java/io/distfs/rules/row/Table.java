package io.distfs.rules.row;

/**
 * The tables of the replicated state. Key and value layouts stand in docs/internals/metadata.md and
 * in the codec of each; the number is part of the format and never given to another table.
 */
public enum Table {
  /** Counters, cluster map, applied index, format version. */
  META(0),
  /** inode → attributes. */
  INODE(1),
  /** (directory, name) → inode, type, cookie. */
  DENTRY(2),
  /** (directory, cookie) → name. */
  COOKIE(3),
  /** (inode, last byte) → extent in a block. */
  EXTENT(4),
  /** (inode, last byte) → inline data. */
  INLINE(5),
  /** (inode, name) → value. */
  XATTR(6),
  /** block → servers, length, checksum, reference count. */
  BLOCK(7),
  /** (kind, session) → state, identity, grants, orphans held. */
  SESSION(8),
  /** (session, sequence) → outcome. */
  OUTCOME(9),
  /** orphan sequence → inode. */
  ORPHAN(10),
  /** (server, sequence) → block to delete there. */
  RECLAIM(11),
  /** (inode, last byte) → length of a range whose space is reserved. */
  RESERVED(14),
  /** (inode, kind, session, owner, first byte) → a granted lock. */
  LOCK(16),
  /** (session), (session, inode) → how many locks. */
  LOCK_COUNT(17),
  /** (kind, directory or user or group) → its settings. */
  SETTINGS(32),
  /** number → a snapshot. */
  SNAPSHOT(33),
  /** (inode, table, rest of the key, last snapshot) → a replaced row. */
  HISTORY(34),
  /** (snapshot, history key) → what that snapshot keeps. */
  PIN(35),
  /** (inode, directory, cookie, last snapshot) → a further or former directory entry. */
  LINK(36),
  /** The queue and the index of deduplication. */
  DEDUP(37),
  /** block → the equal block that it was merged into. */
  ALIAS(38),
  /** (kind, directory or user or group) → bytes and inodes. */
  USAGE(39),
  /** inode → where and when it was removed. */
  TRASH(40),
  /** See {@link StorageTable} and {@link StoreTable}. */
  STORE(41),
  /** See {@link ReferenceTable} and {@link SparseTable}. */
  REFERENCE(42),
  /** See {@link AuditTable}. */
  AUDIT(43);

  private final int number;

  Table(int number) {
    this.number = number;
  }

  /** Whether a store must not create it before its first row: older servers could not open it. */
  public boolean isCreatedOnDemand() {
    return number >= SETTINGS.number;
  }

  /** The number in formats. */
  public int number() {
    return number;
  }
}
