package io.distfs.client.file;

import io.distfs.client.clock.Deadline;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.locks.Lock;

/**
 * copy_file_range(2): the servers share the blocks, no data moves. Only inline data the target has
 * no room for is read and written. Thread-safe; blocks its caller.
 *
 * <p>Holds writers off the target, as every change that must keep its place among the writes. The
 * source is only flushed: what is written to it meanwhile is copied or not.
 */
final class RangeCopy {
  private final FileParts parts;
  private final FileChanges changes;
  private final FileReader reader;

  RangeCopy(FileParts parts, FileChanges changes, FileReader reader) {
    this.parts = parts;
    this.changes = changes;
    this.reader = reader;
  }

  /** From where, and how much. */
  record Range(OpenInode file, long offset, long length) {}

  /**
   * Copies; gives back how many bytes, which may be fewer than asked for: at the source's end, or
   * when the deadline comes near.
   *
   * @param check throws if it must not be made any more, once its turn has come
   */
  long copy(Range source, OpenInode target, long targetOffset, Runnable check) {
    changes.admit(cloning(source, target, targetOffset));
    check(source, target, targetOffset);
    Deadline deadline = Deadline.in(parts.clock(), parts.settings().deadline().dividedBy(2));
    Lock alone = changes.acquire(target.order().writeLock());
    try {
      source.file.refresh(source.offset); // another client may have to flush first
      if (parts.behind().leases().areRequired() && source.offset >= source.file.content().size()) {
        return 0;
      }
      if (isLittle(source, target)) {
        parts.behind().awaitRoom();
        check.run();
        return byHand(source, target, targetOffset);
      }
      // Whoever copies has no part in the writes, and must hear of what is lost now.
      long errorsBefore = source.file.errors().now();
      source.file.emptyBuffer();
      source.file.requireNoLoss(errorsBefore);
      target.emptyBuffer();
      // Within one file the copy itself moves the end, and must not go on into what it made.
      boolean same = source.file.inode().equals(target.inode());
      long length =
          same ? Math.min(source.length, target.content().size() - source.offset) : source.length;
      long done = 0;
      while (done < length && !(done > 0 && deadline.passed())) {
        Range rest = new Range(source.file, source.offset + done, length - done);
        long to = targetOffset + done;
        long step =
            parts.behind().waited(List.of(target.inode()), () -> step(rest, target, to, check));
        if (step == 0) {
          break;
        }
        done += step;
      }
      return done;
    } finally {
      alone.unlock();
    }
  }

  private Mutation cloning(Range source, OpenInode target, long to) {
    return new Mutation.CloneRange(
        source.file.inode(), source.offset, target.inode(), to, source.length, parts.clock().now());
  }

  private long step(Range rest, OpenInode target, long to, Runnable check) {
    Mutation clone = cloning(rest, target, to);
    long asked = parts.clock().nanos();
    Result result;
    try {
      result = parts.metadata().mutate(clone, check);
    } catch (FsException e) {
      if (e.errno() == Errno.E2BIG) {
        return byHand(rest, target, to);
      }
      throw e;
    }
    if (!(result instanceof Result.Advanced advanced)) {
      throw new FsException(Errno.EPROTO, "unexpected result of a clone: " + result);
    }
    target.content().told(known -> known.learned(advanced.attributes()));
    parts.attributes().learned(advanced.attributes(), asked);
    return advanced.done();
  }

  /** Whether it takes less to write a copy, which need not be waited for, than to ask for one. */
  private boolean isLittle(Range source, OpenInode target) {
    if (source.file == target
        || !parts.behind().isOn()
        || !parts.behind().leases().isHeld(target.inode())) {
      return false;
    }

    long length = Math.min(source.length, source.file.content().size() - source.offset);
    Deadline deadline = Deadline.in(parts.clock(), parts.settings().deadline());
    return length > 0
        && target.content().size() + length <= parts.inlineBytesMax()
        && reader.seek(source.file, source.offset, false, deadline) >= source.offset + length
        && parts.behind().leases().credit().spend(length).isDone();
  }

  private long byHand(Range rest, OpenInode target, long to) {
    Deadline deadline = Deadline.in(parts.clock(), parts.settings().deadline());
    // Up to the next hole, which is to stay one.
    long hole = reader.seek(rest.file, rest.offset, false, deadline);
    long run = Math.min(rest.length, hole - rest.offset);
    ByteBuffer data = ByteBuffer.allocate((int) Math.min(run, InlineSegment.BYTES_MAX));
    int length = reader.begin(rest.file, rest.offset, data, null).await();
    FileIo.requireWithinLimit(to, length);
    long errorsBefore = target.errors().now();
    target.write(to, data.flip(), false, _ -> {});
    target.emptyBuffer();
    target.publish(errorsBefore);
    return length;
  }

  private static void check(Range source, OpenInode target, long targetOffset) {
    if (source.offset < 0 || targetOffset < 0 || source.length < 0) {
      throw new FsException(Errno.EINVAL, "copy of " + source + " to " + targetOffset);
    }
    if (targetOffset > Long.MAX_VALUE - source.length) {
      throw new FsException(Errno.EFBIG, "copy of " + source + " to " + targetOffset);
    }
    boolean overlapping =
        source.file.inode().equals(target.inode())
            && Math.abs(source.offset - targetOffset) < source.length;
    if (overlapping) {
      throw new FsException(
          Errno.EINVAL, "copy within inode " + target.inode() + " onto the copied range");
    }
  }
}
