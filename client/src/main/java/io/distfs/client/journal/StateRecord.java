package io.distfs.client.journal;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.DelegationChange;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** One fact in a {@link StateJournal}. Immutable. See docs/internals/take-over.md. */
public sealed interface StateRecord
    permits ReplayRecord,
        StateRecord.Session,
        StateRecord.FileHandle,
        StateRecord.DirectoryHandle,
        StateRecord.LockOwner,
        StateRecord.LostLocks,
        StateRecord.Delegation,
        StateRecord.Dirty,
        StateRecord.Errors,
        StateRecord.ErrorCursor,
        StateRecord.LossCursor,
        StateRecord.Fence,
        StateRecord.UnsavedLine,
        StateRecord.SnapshotHash,
        StateRecord.DirectoryNode,
        StateRecord.Request,
        StateRecord.Remembered {
  /** Identifies a record across its versions. */
  record Key(Class<? extends StateRecord> type, long first, long second) {
    // The generated methods go through method handles, which are slow until they are compiled.
    @Override
    public boolean equals(Object other) {
      return other instanceof Key key
          && type.equals(key.type)
          && first == key.first
          && second == key.second;
    }

    @Override
    public int hashCode() {
      return 31 * Long.hashCode(first) + Long.hashCode(second);
    }
  }

  /** The key under which the journal keeps it. */
  Key key();

  /**
   * The live session.
   *
   * @param nextSequence 0 unless the client is quiesced, with no command in flight
   * @param mayHaveLeases false if the servers are known to grant none
   */
  record Session(SessionId id, UUID nonce, long nextSequence, boolean mayHaveLeases)
      implements StateRecord {
    /** There is only one. */
    public static final Key KEY = new Key(Session.class, 0, 0);

    @Override
    public Key key() {
      return KEY;
    }
  }

  /**
   * An open(2) of a regular file.
   *
   * @param number ascending in the order of opens, across all processes of the mount
   * @param wasLive whether the file had a link outside the trash
   */
  record Open(
      InodeId inode,
      long number,
      int flags,
      boolean onlyAppends,
      boolean wasLive,
      @Nullable InodeId directory) {}

  /**
   * A file handle of the kernel.
   *
   * @param request the FUSE request that opened it
   */
  record FileHandle(long handle, long request, Open open) implements StateRecord {

    /** The key of such a record. */
    public static Key key(long handle) {
      return new Key(FileHandle.class, handle, 0);
    }

    @Override
    public Key key() {
      return key(handle);
    }
  }

  /** As {@link FileHandle}, for a directory. */
  record DirectoryHandle(long handle, long request, InodeId inode) implements StateRecord {

    /** The key of such a record. */
    public static Key key(long handle) {
      return new Key(DirectoryHandle.class, handle, 0);
    }

    @Override
    public Key key() {
      return key(handle);
    }
  }

  /**
   * An owner that has requested locks through an open.
   *
   * @param isInUse whether it holds a lock, or is acquiring one
   */
  record LockOwner(
      SessionId session, InodeId inode, long open, FileLock.Kind kind, long owner, boolean isInUse)
      implements StateRecord {

    /** The key of such a record. */
    public static Key key(long open, FileLock.Kind kind, long owner) {
      return new Key(LockOwner.class, kind == FileLock.Kind.RECORD ? open : -open, owner);
    }

    @Override
    public Key key() {
      return key(open, kind, owner);
    }
  }

  /** The opens of a file up to this number fail, because its locks were lost. */
  record LostLocks(InodeId inode, long lastOpen) implements StateRecord {

    /** The key of such a record. */
    public static Key key(InodeId inode) {
      return new Key(LostLocks.class, inode.value(), 0);
    }

    @Override
    public Key key() {
      return key(inode);
    }
  }

  /**
   * A file's locks, as the command that ends their delegation. Its ID is 0 unless the leader may
   * have granted one.
   */
  record Delegation(SessionId session, DelegationChange.Return end) implements StateRecord {

    /** The key of such a record. */
    public static Key key(SessionId session, InodeId inode) {
      return new Key(Delegation.class, inode.value(), session.value());
    }

    @Override
    public Key key() {
      return key(session, end.inode());
    }
  }

  /**
   * An inode with acknowledged changes that may not be committed.
   *
   * @param directory of a file, if it is known
   */
  record Dirty(InodeId inode, boolean isFile, @Nullable InodeId directory) implements StateRecord {

    /** The key of such a record. */
    public static Key key(InodeId inode) {
      return new Key(Dirty.class, inode.value(), 0);
    }

    @Override
    public Key key() {
      return key(inode);
    }
  }

  /**
   * The write errors of a file, or of the whole mount.
   *
   * @param isReported whether an fsync has returned the last one
   */
  record Errors(InodeId inode, long count, Errno last, boolean isReported) implements StateRecord {
    /** Stands for the whole mount; no inode has this number. */
    public static final InodeId MOUNT = new InodeId(0);

    /** The key of such a record. */
    public static Key key(InodeId inode) {
      return new Key(Errors.class, inode.value(), 0);
    }

    @Override
    public Key key() {
      return key(inode);
    }
  }

  /**
   * How many of a file's {@link Errors} are no longer due to each call on one open. Absent while
   * all are 0.
   */
  record ErrorCursor(long open, long fsync, long close, long write, long release)
      implements StateRecord {

    /** The key of such a record. */
    public static Key key(long open) {
      return new Key(ErrorCursor.class, open, 0);
    }

    @Override
    public Key key() {
      return key(open);
    }
  }

  /**
   * How many of the mount's {@link Errors} are no longer due to an fsync. Absent while 0.
   *
   * @param open 0 for all opens of a directory
   */
  record LossCursor(InodeId inode, long open, long seen) implements StateRecord {

    /** The key of such a record. */
    public static Key key(InodeId inode, long open) {
      return new Key(LossCursor.class, inode.value(), open);
    }

    @Override
    public Key key() {
      return key(inode, open);
    }
  }

  /** The next fsync of an inode fails, or its next change. */
  record Fence(InodeId inode, boolean isOfSync) implements StateRecord {

    /** The key of such a record. */
    public static Key key(InodeId inode, boolean isOfSync) {
      return new Key(Fence.class, inode.value(), isOfSync ? 1 : 0);
    }

    @Override
    public Key key() {
      return key(inode, isOfSync);
    }
  }

  /** A loss that the unmount reports. */
  record UnsavedLine(int index, String text) implements StateRecord {
    @Override
    public Key key() {
      return new Key(UnsavedLine.class, index, 0);
    }
  }

  /** What the inode numbers of a snapshot's directories are derived from. */
  record SnapshotHash(int slot, long hash) implements StateRecord {

    /** The key of such a record. */
    public static Key key(int slot) {
      return new Key(SnapshotHash.class, slot, 0);
    }

    @Override
    public Key key() {
      return key(slot);
    }
  }

  /** A kernel node of a directory that has an alias. */
  record DirectoryNode(long id, long parent) implements StateRecord {

    /** The key of such a record. */
    public static Key key(long id) {
      return new Key(DirectoryNode.class, id, 0);
    }

    @Override
    public Key key() {
      return key(id);
    }
  }

  /** The first bytes of a FUSE request that has left its worker without a response. */
  record Request(long unique, ByteString head) implements StateRecord {

    /** The key of such a record. */
    public static Key key(long unique) {
      return new Key(Request.class, unique, 0);
    }

    @Override
    public Key key() {
      return key(unique);
    }
  }

  /** Only a daemon of 0.4.0 writes it. A successor discards it: resuming the session covers it. */
  record Remembered(long sequence) implements StateRecord {
    @Override
    public Key key() {
      return new Key(Remembered.class, sequence, 0);
    }
  }
}
