package io.distfs.client.vfs;

import io.distfs.client.file.OpenDescriptor;
import io.distfs.client.lock.Locks;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.OpenFlags;

/**
 * An open file as the front end holds it. Immutable.
 *
 * @param number one of its own, ascending in the order of opens
 * @param onlyAppends whether the file was append-only when it was opened: fcntl(2) may take
 *     O_APPEND from the descriptor, as the kernel does not know
 */
record OpenHandle(OpenDescriptor descriptor, long number, int openFlags, boolean onlyAppends)
    implements Vfs.OpenFile {
  /** A new or an inherited open. */
  static OpenHandle of(OpenDescriptor descriptor, long number, int openFlags, boolean onlyAppends) {
    if ((openFlags & OpenFlags.O_ACCMODE) == OpenFlags.O_RDWR) {
      descriptor.mayBeMapped();
    }
    return new OpenHandle(descriptor, number, openFlags, onlyAppends);
  }

  /** The open as locks know it. */
  Locks.Handle locking() {
    return new Locks.Handle(descriptor, number);
  }

  /** Whether it was opened for reads that count as such. */
  boolean mayRead() {
    return !OpenFlags.isWriteOnly(openFlags) && !OpenFlags.has(openFlags, OpenFlags.O_NOATIME);
  }

  /** EPERM for any change but an append where only these are allowed. */
  void requireChangeable() {
    if (onlyAppends) {
      throw new FsException(Errno.EPERM, "inode " + inode() + " is append-only");
    }
  }

  /** Whether it was opened for writes. */
  boolean mayWrite() {
    return !OpenFlags.isReadOnly(openFlags);
  }

  @Override
  public InodeId inode() {
    return descriptor.inode();
  }
}
