package io.distfs.client.file;

import io.distfs.client.behind.WriteBehind;
import io.distfs.client.clock.Deadline;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.Lock;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes of regular files: their data, size and attributes. Thread-safe; blocks its
 * callers, each within the operation deadline.
 */
public final class FileIo {
  /** Flags of fallocate(2), linux/falloc.h. */
  private static final int KEEP_SIZE = 0x01;

  private static final int PUNCH_HOLE = 0x02;
  private static final int ZERO_RANGE = 0x10;

  /**
   * Data ends here at the latest, so that the end of the block that holds it is still an offset.
   */
  private static final long DATA_END_MAX = Long.MAX_VALUE - Extent.BLOCK_BYTES_MAX;

  private static final int WRITE_BYTES_MAX = 1 << 20;

  private final FileParts parts;
  private final OpenInodes open;
  private final OpenFiles opens;
  private final FileReader reader;
  private final FileChanges changes;
  private final RangeCopy copies;
  private final WriteThrottle throttle;
  private final CloseBarrier closed;
  private final WriteBehind behind;

  FileIo(FileComponents components) {
    this.parts = components.parts();
    this.open = components.open();
    this.opens = components.opens();
    this.reader = components.reader();
    this.changes = components.changes();
    this.copies = components.copies();
    this.throttle = components.throttle();
    this.closed = components.closed();
    this.behind = components.parts().behind();
  }

  /** Whether the whole map of an open or recently closed file is cached. */
  public boolean isMapped(InodeId inode) {
    return open.isMapped(inode);
  }

  /** Begins a pread(2), which gives 0 at the end of the file. */
  public PendingRead beginRead(OpenDescriptor descriptor, long offset, ByteBuffer destination) {
    if (offset < 0) {
      throw new FsException(Errno.EINVAL, "offset " + offset);
    }
    OpenInode file = descriptor.file();
    if (!destination.hasRemaining()) {
      return () -> 0;
    }
    if (file.content().hasEdits(offset, offset + destination.remaining())) {
      file.emptyBuffer();
    }
    file.refresh(offset);
    if (offset >= file.content().size()) {
      return () -> 0;
    }
    return reader.begin(file, offset, destination, descriptor.window());
  }

  /**
   * pwrite(2): takes all remaining bytes; a negative offset means the end of the file.
   *
   * @param taken called once local readers see the bytes, before any other client is waited for
   * @param check runs after all waits, under the lock that admits the bytes, and may refuse them
   */
  public int write(
      OpenDescriptor descriptor, long offset, ByteBuffer source, Runnable taken, Runnable check) {
    return write(descriptor, new Data(offset, source, false), taken, check);
  }

  /** As {@link #write}, for {@link io.distfs.client.vfs.Vfs#writePages}. */
  public int writePages(
      OpenDescriptor descriptor, long offset, ByteBuffer source, Runnable taken, Runnable check) {
    return write(descriptor, new Data(offset, source, true), taken, check);
  }

  private record Data(long offset, ByteBuffer source, boolean arePages) {}

  private int write(OpenDescriptor descriptor, Data data, Runnable taken, Runnable check) {
    long offset = data.offset();
    int length = data.source().remaining();
    requireWithinLimit(offset, length);
    OpenInode file = descriptor.file();

    if (behind.leases().areRequired()) {
      parts.metadata().requireServers();
      closed.admitWrite(file, offset);
      throttle.beforeWrite(file, length);
    }
    long errorsBefore = file.errors().now();
    Lock shared = changes.acquire(file.order().readLock());
    try {
      buffer(
          file,
          data,
          from -> {
            check.run();
            descriptor.errors().reportToWrite(() -> from > file.content().size());
          });
      taken.run();
      file.publish(errorsBefore);
    } finally {
      shared.unlock();
      opens.flushForgotten(file);
    }
    throttle.afterWrite(file);
    return length;
  }

  /** As {@link io.distfs.client.vfs.Vfs#writeBack}. Earlier losses are left for fsync to report. */
  public void writeBack(OpenDescriptor descriptor, long offset, ByteBuffer source) {
    requireWithinLimit(offset, source.remaining());
    var _ = behind.leases().credit().spend(source.remaining()); // a recall may wait for this call
    OpenInode file = descriptor.file();
    Lock shared = changes.acquire(file.order().readLock());
    try {
      buffer(file, new Data(offset, source, true), _ -> {});
    } finally {
      shared.unlock();
    }
  }

  static void requireWithinLimit(long offset, int length) {
    if (offset > DATA_END_MAX - length) {
      throw new FsException(Errno.EFBIG, "write of " + length + " bytes at " + offset);
    }
  }

  private static void buffer(OpenInode file, Data data, LongConsumer tellLoss) {
    ByteBuffer source = data.source();
    long at = data.offset();
    while (source.hasRemaining()) {
      int take = Math.min(WRITE_BYTES_MAX, source.remaining());
      file.write(at, source.slice(source.position(), take), data.arePages(), tellLoss);
      source.position(source.position() + take);
      at = at < 0 ? at : at + take;
    }
  }

  /** lseek(2) with SEEK_DATA, or with SEEK_HOLE. */
  public long seek(OpenDescriptor descriptor, long offset, boolean forData) {
    if (offset < 0) {
      throw new FsException(Errno.ENXIO, "offset " + offset);
    }
    Deadline deadline = Deadline.in(parts.clock(), parts.settings().deadline());
    descriptor.file().refresh(offset);
    return reader.seek(descriptor.file(), offset, forData, deadline);
  }

  /**
   * copy_file_range(2); how many bytes, which may be fewer than asked for. The check as for
   * ftruncate(2).
   */
  public long copyRange(
      OpenDescriptor source,
      long sourceOffset,
      OpenDescriptor target,
      long targetOffset,
      long length,
      Runnable check) {
    // Nobody holds so much; but the sum of offset and length must be a number.
    long within = Math.min(length, Long.MAX_VALUE - Math.max(0, sourceOffset));
    RangeCopy.Range range = new RangeCopy.Range(source.file(), sourceOffset, within);
    requireWithinLimit(targetOffset, 0);
    return copies.copy(range, target.file(), targetOffset, check);
  }

  /** Makes visible what other clients committed before this call. */
  public void revalidate(OpenDescriptor descriptor) {
    OpenInode file = descriptor.file();
    if (behind.leases().areRequired()) {
      return; // as after any call
    }
    long asked = parts.clock().nanos();
    parts.attributes().learned(file.askAttributes(0, Long.MAX_VALUE), asked);
  }

  /** chmod, chown, truncate, utimens of any inode, which a name led to. */
  public Attributes setAttributes(InodeId inode, AttributeChange change, Credentials credentials) {
    changes.admitSynchronous(inode);
    Attributes known = parts.attributes().known(inode);
    if (change.size() == null
        || known == null
        || known.type() != FileType.REGULAR
        || !behind.leases().isHeld(inode)) {
      return setAttributes(inode, open.find(inode), change, credentials);
    }
    OpenInode file = open.acquire(inode); // only a file in use has a map, to predict the truncation
    try {
      return setAttributes(inode, file, change, credentials);
    } finally {
      opens.letGo(inode);
    }
  }

  private Attributes setAttributes(
      InodeId inode, @Nullable OpenInode file, AttributeChange change, Credentials credentials) {
    Attributes after =
        changes.setAttributes(inode, file, OpenFiles.byName(file, change), credentials);
    Long size = change.size();
    if (file == null && size != null && size == 0) {
      open.forgive(inode); // one in use has done so itself
    }
    return merged(after);
  }

  /**
   * ftruncate(2).
   *
   * @param check throws if it must not be made any more, once all written before is committed
   */
  public Attributes setAttributes(
      OpenDescriptor through, AttributeChange change, Credentials credentials, Runnable check) {
    return merged(changes.setThroughDescriptor(through.file(), change, credentials, check));
  }

  /** fallocate(2); the check as for ftruncate(2). */
  public void allocate(
      OpenDescriptor descriptor, int mode, long offset, long length, Runnable check) {
    if (offset < 0 || length <= 0) {
      throw new FsException(Errno.EINVAL, "fallocate of " + length + " bytes at " + offset);
    }
    if (offset > Long.MAX_VALUE - length) {
      throw new FsException(Errno.EFBIG, "fallocate of " + length + " bytes at " + offset);
    }
    boolean known = (mode & ~(KEEP_SIZE | PUNCH_HOLE | ZERO_RANGE)) == 0;
    boolean both = (mode & PUNCH_HOLE) != 0 && (mode & ZERO_RANGE) != 0;
    if (!known || both || mode == PUNCH_HOLE) {
      throw new FsException(Errno.EOPNOTSUPP, "fallocate mode " + mode);
    }
    changes.allocate(descriptor.file(), mode, offset, length, check);
  }

  /** Attributes with what is written here and not committed counted in. */
  public Attributes merged(Attributes attributes) {
    return open.merged(attributes);
  }
}
