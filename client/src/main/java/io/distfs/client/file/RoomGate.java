package io.distfs.client.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.behind.WriteBehind;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.runtime.Scheduler;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Keeps new data out of space that others have reserved. Asks the leader before a block is
 * uploaded, unless the last answer is young and left plenty. Thread-safe.
 */
final class RoomGate {
  /** More than this client writes until the next answer. */
  private static final long PLENTY_BYTES = 1L << 30;

  /** More than one client has in the air. */
  private static final long SCARCE_BYTES = 256L << 20;

  private static final long AGE_NANOS_MAX = 1_000_000_000L;

  /** Whoever reserves space piece by piece asks once for so much. */
  private static final long PROMISED_BYTES = 64L << 20;

  private final MetadataClient metadata;
  private final WriteBehind behind;
  private final ClientClock clock;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private long askedNanos;

  /** What is promised to reservations, and not taken yet. */
  @GuardedBy("lock")
  private long promisedBytes;

  @GuardedBy("lock")
  private long promisedNanos;

  private volatile boolean scarce;
  private volatile boolean tight;
  private volatile boolean hasSettings;

  RoomGate(FileParts parts) {
    this.metadata = parts.metadata();
    this.behind = parts.behind();
    this.clock = parts.clock();
    this.askedNanos = clock.nanos() - AGE_NANOS_MAX;
  }

  /**
   * Why these ranges cannot be written.
   *
   * @param passing there is room but for what is being overwritten just now
   */
  record Shortage(boolean passing, FsException error) {}

  /**
   * Whether there was little space when it was last asked for. What has been uploaded and waits for
   * its turn to be committed then stands in the way of whose turn it is.
   */
  boolean isScarce() {
    return scarce;
  }

  /** Whether there was less than plenty when it was last asked for, however long ago. */
  boolean wasTight() {
    return tight;
  }

  /** Whether anything has settings, as of a second before the last {@link #enter} or later. */
  boolean hasSettings() {
    return hasSettings;
  }

  /** Null if there is room for data in these ranges. */
  @Nullable Shortage enter(InodeId inode, List<ByteRange> ranges) {
    long now = clock.nanos();
    lock.lock();
    try {
      if (!tight && now - askedNanos < AGE_NANOS_MAX) {
        return null;
      }
    } finally {
      lock.unlock();
    }
    Answer.Room room;
    try {
      room = ask(inode, ranges);
    } catch (FsException e) {
      if (e.errno() == Errno.ENOSPC) {
        scarce = true;
        tight = true;
        return new Shortage(true, e);
      }
      throw e;
    }
    long left = leftBytes(room);
    scarce = left < SCARCE_BYTES;
    lock.lock();
    try {
      tight = left <= PLENTY_BYTES;
      askedNanos = now;
    } finally {
      lock.unlock();
    }
    if (left >= 0) {
      return null;
    }
    String message =
        "inode " + inode + " needs " + room.newBytes() + " bytes, available: " + room.spareBytes();
    return new Shortage(false, new FsException(Errno.ENOSPC, message));
  }

  /**
   * Whether the leader keeps room for a reservation that is made within the next second: for that
   * long at least it gives nobody else what it has told a writer to be free. Not where there is
   * little space, nor for much at once: then what is written already goes first.
   */
  boolean promises(InodeId inode, ByteRange range) {
    long now = clock.nanos();
    if (range.length() > PROMISED_BYTES) {
      return false;
    }
    if (takePromised(range.length(), now)) {
      return true;
    }
    long length = Math.min(PROMISED_BYTES, Long.MAX_VALUE - range.offset());
    Answer.Room room;
    try {
      room = ask(inode, List.of(new ByteRange(range.offset(), length)));
    } catch (FsException e) {
      if (e.errno() == Errno.ENOSPC) {
        return false;
      }
      throw e;
    }
    if (leftBytes(room) <= PLENTY_BYTES) {
      return false;
    }
    lock.lock();
    try {
      tight = false;
      askedNanos = now;
      promisedBytes = length - range.length();
      promisedNanos = now;
      return true;
    } finally {
      lock.unlock();
    }
  }

  private boolean takePromised(long bytes, long now) {
    lock.lock();
    try {
      boolean there = bytes <= promisedBytes && now - promisedNanos < AGE_NANOS_MAX;
      promisedBytes -= there ? bytes : 0;
      return there;
    } finally {
      lock.unlock();
    }
  }

  /**
   * A question about a file that was changed ahead waits until all that is dirty is committed. With
   * plenty of room it does not matter what the file has already: the top folder stands in for it,
   * in which all bytes are new.
   */
  private Answer.Room ask(InodeId inode, List<ByteRange> ranges) {
    if (!tight && behind.isOn() && behind.leases().isAhead(List.of(inode))) {
      Answer.Room room = askLeader(InodeId.ROOT, ranges);
      if (leftBytes(room) > PLENTY_BYTES) {
        return room;
      }
    }
    return askLeader(inode, ranges);
  }

  private static long leftBytes(Answer.Room room) {
    return room.spareBytes() - room.newBytes();
  }

  private Answer.Room askLeader(InodeId inode, List<ByteRange> ranges) {
    Query query = new Query.RoomFor(inode, ranges);
    if (metadata.queryPatiently(query) instanceof Answer.Room room) {
      hasSettings = room.hasSettings();
      return room;
    }
    throw new FsException(Errno.EPROTO, "unexpected response about room for inode " + inode);
  }
}
