package io.distfs.client.lock;

import io.distfs.client.file.FileServices;
import io.distfs.client.lock.LockedFile.Owner;
import io.distfs.client.lock.Locks.Handle;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileLock.Kind;
import io.distfs.shared.fs.FileLock.Mode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Admits the connections to an SQLite database in WAL mode from one session at a time. They share
 * an index through a mapping, which two kernels cannot keep coherent. Not part of the supported
 * API. Thread-safe. See docs/internals/decisions/sqlite-wal.md.
 *
 * <p>Each connection also gets a shared lock on a byte that stands for its session, its marker, and
 * is refused if another session has one. Since it sets its own before it looks, two sessions may
 * both be refused, but never both admitted. The marker has the connection's lock owner, so it is
 * released, delegated, inherited and lost with the connection's other locks.
 */
public final class SqliteLocks {
  /** The bytes of the database that a connection locks shared; in WAL mode, until it closes. */
  private static final long SHARED_FIRST = 0x4000_0002;

  private static final long SHARED_LAST = SHARED_FIRST + 509;

  /** The byte of the index that a connection locks shared while it has that mapped. */
  private static final long INDEX_IN_USE = 128;

  private static final ByteBuffer MAGIC =
      ByteBuffer.wrap("SQLite format 3\0".getBytes(StandardCharsets.US_ASCII)).asReadOnlyBuffer();
  private static final int READ_VERSION_OFFSET = 19;
  private static final byte READ_VERSION_WAL = 2;

  private static final String LOG_SUFFIX = "-wal";

  /** Far beyond the end of any file. */
  private static final long MARKER_FIRST = 1L << 62;

  private final Locks locks;
  private final FileServices files;
  private final MetadataClient metadata;

  /** In front of these locks. */
  public SqliteLocks(Locks locks, FileServices files, MetadataClient metadata) {
    this.locks = locks;
    this.files = files;
    this.metadata = metadata;
  }

  /** As {@link Locks#lock}. SQLite polls instead of waiting, so a refusal is always EAGAIN. */
  public void lock(Handle handle, FileLock lock, boolean wait) {
    locks.lock(handle, lock, wait);
    if (!keepIf(handle, lock, () -> !beginsWalConnection(handle, lock) || admit(handle, lock))) {
      throw new FsException(
          Errno.EAGAIN,
          "inode " + handle.inode() + ": another mount uses this SQLite database in WAL mode");
    }
  }

  /**
   * After the locks of a session are lost: a transaction that is open must not write to its log,
   * which the next session may be using. SQLite takes no lock on that file, so it goes by its name.
   *
   * @param entries the last known directory entry of each inode
   */
  public void failOpenLogs(Supplier<Map<InodeId, Footprint.Entry>> entries) {
    if (locks.hasLost()) {
      entries
          .get()
          .forEach(
              (inode, entry) -> {
                if (files.opens().holds(inode) && entry.name().toString().endsWith(LOG_SUFFIX)) {
                  locks.failOpens(inode);
                }
              });
    }
  }

  /**
   * A refusal on the database is the one that SQLite reports as "database is locked". The index is
   * for a database whose header is encrypted.
   */
  private boolean beginsWalConnection(Handle handle, FileLock lock) {
    if (lock.kind() != Kind.RECORD || lock.mode() != Mode.SHARED) {
      return false;
    }
    if (lock.start() == INDEX_IN_USE && lock.end() == INDEX_IN_USE) {
      return locks.mayHoldRangeEndingAt(Owner.of(lock), SHARED_LAST);
    }
    return lock.start() == SHARED_FIRST && lock.end() == SHARED_LAST && hasWalHeader(handle);
  }

  /** Under the shared lock, which keeps the journal mode from changing. */
  private boolean hasWalHeader(Handle handle) {
    ByteBuffer header = ByteBuffer.allocate(READ_VERSION_OFFSET + 1);
    handle.descriptor().completeOpen();
    int _ = files.io().beginRead(handle.descriptor(), 0, header).await();
    return header.slice(0, MAGIC.capacity()).equals(MAGIC)
        && header.get(READ_VERSION_OFFSET) == READ_VERSION_WAL;
  }

  private boolean admit(Handle handle, FileLock like) {
    long position = MARKER_FIRST + metadata.session().id().value();
    FileLock marker =
        new FileLock(Kind.RECORD, Mode.SHARED, position, position, like.owner(), like.pid());
    // First without it: the marker of a session that polls would refuse the admitted session.
    if (hasOtherMarker(handle, marker)) {
      return false;
    }
    locks.lock(handle, marker, false);
    return keepIf(handle, marker, () -> !hasOtherMarker(handle, marker));
  }

  /** Releases a granted lock unless a check passes. After an error, SQLite would not release it. */
  private boolean keepIf(Handle handle, FileLock granted, BooleanSupplier check) {
    boolean passes = false;
    try {
      passes = check.getAsBoolean();
      return passes;
    } finally {
      if (!passes) {
        locks.lock(handle, granted.unlocked(), false);
      }
    }
  }

  /** A lock up to the end of the file counts as one, because it could hide one. */
  private boolean hasOtherMarker(Handle handle, FileLock own) {
    FileLock lowest = locks.conflicting(handle, probe(own, MARKER_FIRST));
    return lowest != null
        && (lowest.start() != own.start()
            || locks.conflicting(handle, probe(own, own.start() + 1)) != null);
  }

  private static FileLock probe(FileLock like, long start) {
    return new FileLock(
        Kind.RECORD, Mode.EXCLUSIVE, start, Long.MAX_VALUE, like.owner(), like.pid());
  }
}
