package io.distfs.client.vfs;

import io.distfs.client.access.AccessTimes;
import io.distfs.client.call.Cancellation;
import io.distfs.client.file.FileServices;
import io.distfs.client.file.PendingRead;
import io.distfs.client.lock.Locks;
import io.distfs.client.trace.CallTrace;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.OpenFlags;
import io.distfs.shared.message.Mutation;
import java.nio.ByteBuffer;

/**
 * What is done through an open file: EIO once a lock was lost that it may have relied on.
 * Thread-safe; blocks its callers.
 */
final class FileCalls {
  private final FileServices files;
  private final Locks locks;
  private final AccessTimes access;

  FileCalls(FileServices files, Locks locks, AccessTimes access) {
    this.files = files;
    this.locks = locks;
    this.access = access;
  }

  PendingRead beginRead(Vfs.OpenFile file, long offset, ByteBuffer destination) {
    OpenHandle handle = sound(file);
    boolean counts = destination.hasRemaining();
    PendingRead read = files.io().beginRead(handle.descriptor(), offset, destination);
    if (counts) {
      wasRead(handle);
    }
    return read;
  }

  boolean awaitsRead(Vfs.OpenFile file) {
    OpenHandle handle = handle(file);
    return handle.mayRead() && handle.descriptor().awaitsRead(access);
  }

  long lastKnownSize(Vfs.OpenFile file) {
    return handle(file).descriptor().lastKnownSize();
  }

  boolean takeLostPages(Vfs.OpenFile file) {
    return handle(file).descriptor().takeLostPages();
  }

  /** At the end of the file too, where nothing came of it. */
  private void wasRead(OpenHandle handle) {
    if (!OpenFlags.has(handle.openFlags(), OpenFlags.O_NOATIME)) {
      handle.descriptor().wasRead(access);
    }
  }

  int write(Vfs.OpenFile file, long offset, ByteBuffer source, Runnable taken, boolean arePages) {
    OpenHandle handle = sound(file);
    if (offset < 0 && offset != Vfs.AT_END) {
      throw new FsException(Errno.EINVAL, "offset " + offset);
    }
    if (offset != Vfs.AT_END) {
      handle.requireChangeable();
    }
    handle.descriptor().requireMutable();
    // A write that has waited must not land over what a later writer or lock holder has written.
    Runnable check =
        () -> {
          Cancellation.check();
          locks.requireNotLost(handle.locking());
        };
    int written =
        arePages
            ? files.io().writePages(handle.descriptor(), offset, source, taken, check)
            : files.io().write(handle.descriptor(), offset, source, taken, check);
    CallTrace.transferred(0, written);
    locks.requireNotLost(handle.locking()); // lost meanwhile: the writer is told
    return written;
  }

  void writeBack(Vfs.OpenFile file, long offset, ByteBuffer source) {
    OpenHandle handle = sound(file);
    if (offset < 0) {
      throw new FsException(Errno.EINVAL, "offset " + offset);
    }
    handle.requireChangeable();
    CallTrace.transferred(0, source.remaining());
    files.io().writeBack(handle.descriptor(), offset, source);
  }

  void allocate(Vfs.OpenFile file, int mode, long offset, long length) {
    OpenHandle handle = sound(file);
    if ((mode & ~Mutation.Allocate.KEEP_SIZE) != 0) {
      handle.requireChangeable();
    }
    handle.descriptor().requireMutable();
    files.io().allocate(handle.descriptor(), mode, offset, length, lockCheck(handle));
  }

  long seek(Vfs.OpenFile file, long offset, int whence) {
    if (whence != Vfs.SEEK_DATA && whence != Vfs.SEEK_HOLE) {
      throw new FsException(Errno.EINVAL, "whence " + whence);
    }
    return files.io().seek(handle(file).descriptor(), offset, whence == Vfs.SEEK_DATA);
  }

  long copyRange(
      Vfs.OpenFile source, long sourceOffset, Vfs.OpenFile target, long targetOffset, long length) {
    OpenHandle from = sound(source);
    OpenHandle to = sound(target);
    to.requireChangeable();
    to.descriptor().requireMutable();
    Runnable check =
        () -> {
          locks.requireNotLost(from.locking());
          locks.requireNotLost(to.locking());
        };
    long count =
        files
            .io()
            .copyRange(
                from.descriptor(), sourceOffset, to.descriptor(), targetOffset, length, check);
    if (count > 0) {
      wasRead(from);
    }
    return count;
  }

  void flush(Vfs.OpenFile file) {
    OpenHandle handle = handle(file);
    // Who only reads does not answer for what others write; but a lock given up now brings it.
    if (handle.mayWrite() || locks.isLocked(handle.inode())) {
      files.sync().flush(handle.descriptor());
    }
    locks.flushed(handle.locking());
  }

  void sync(Vfs.OpenFile file, boolean dataOnly) {
    files.sync().sync(sound(file).descriptor(), dataOnly);
  }

  void release(Vfs.OpenFile file) {
    OpenHandle handle = handle(file);
    try {
      files.opens().release(handle.descriptor());
    } finally {
      locks.released(handle.locking());
    }
  }

  /** EIO once a lock was lost that this open may have relied on. */
  OpenHandle sound(Vfs.OpenFile file) {
    OpenHandle handle = handle(file);
    locks.requireNotLost(handle.locking());
    handle.descriptor().completeOpen();
    return handle;
  }

  /** For what waits before it goes to the servers: a lock may be lost meanwhile. */
  Runnable lockCheck(OpenHandle handle) {
    return () -> locks.requireNotLost(handle.locking());
  }

  static OpenHandle handle(Vfs.OpenFile file) {
    if (file instanceof OpenHandle handle) {
      return handle;
    }
    throw new IllegalArgumentException("not a file opened here: " + file);
  }
}
