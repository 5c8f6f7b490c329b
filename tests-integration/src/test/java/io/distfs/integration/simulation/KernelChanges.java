package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.KernelInode.PAGE;
import static io.distfs.integration.simulation.SimulatedKernel.ROOT;

import io.distfs.integration.simulation.KernelInode.Page;
import io.distfs.mount.pagecache.KernelFiles;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** How Linux changes a file without FUSE_WRITEBACK_CACHE: {@code fs/fuse/file.c} and dir.c. */
final class KernelChanges {
  private static final int PUNCH_HOLE_KEEP_SIZE = 3;

  private final KernelFile file;
  private final KernelConnection kernel;
  private final KernelInode inode;

  KernelChanges(KernelFile file) {
    this.file = file;
    this.kernel = file.kernel;
    this.inode = file.inode;
  }

  private void underLock(Runnable change) {
    inode.lock.lock();
    try {
      change.run();
    } finally {
      inode.isSizeUnstable = false;
      inode.lock.unlock();
    }
  }

  /**
   * pwrite(2); with O_APPEND the offset does not count.
   *
   * @param guard runs in the daemon before each request, and may refuse it
   */
  void write(long offset, byte[] bytes, Runnable guard) {
    underLock(
        () -> {
          long position = file.appends() ? inode.size : offset;
          if (file.bypassesCache) {
            writeDirectly(position, bytes, guard);
          } else {
            writePages(position, bytes, guard);
          }
        });
  }

  /** fuse_direct_write_iter. */
  private void writeDirectly(long position, byte[] bytes, Runnable guard) {
    long end = 0;
    if (kernel.linux.invalidatesDirectWrites) {
      inode.invalidatePages(position, position + bytes.length);
    }
    try {
      send(position, bytes, guard);
      end = position + bytes.length;
    } finally {
      inode.changed(end);
    }
    if (kernel.linux.invalidatesDirectWrites) {
      inode.invalidatePages(position, end);
    }
  }

  /** fuse_perform_write. */
  private void writePages(long position, byte[] bytes, Runnable guard) {
    if (kernel.linux.zeroesExtensions && position > inode.size) {
      inode.truncatePages(inode.size, position);
    }
    inode.isSizeUnstable = position + bytes.length > inode.size;
    int done = 0;
    try {
      while (done < bytes.length) {
        done += writeRequest(position + done, Arrays.copyOfRange(bytes, done, bytes.length), guard);
      }
    } finally {
      inode.changed(done == 0 ? 0 : position + done);
    }
  }

  /**
   * fuse_fill_write_pages and fuse_send_write_pages. A request ends with the first page that is not
   * up to date, and only that one stays locked. Returns the count.
   */
  private int writeRequest(long position, byte[] bytes, Runnable guard) {
    List<Page> pages = new ArrayList<>();
    int count = 0;
    boolean isLocked = false;
    while (count < bytes.length && !isLocked) {
      Page page = inode.grab(position + count);
      int start = (int) (position + count - page.offset);
      int length = Math.min(PAGE - start, bytes.length - count);
      System.arraycopy(bytes, count, page.bytes, start, length);
      count += length;
      pages.add(page);
      page.isUpToDate |= length == PAGE;
      isLocked = !page.isUpToDate;
      if (!isLocked) {
        page.unlock();
      }
    }
    try {
      send(position, Arrays.copyOf(bytes, count), guard);
      return count;
    } catch (FsException e) {
      pages.forEach(page -> page.isUpToDate &= kernel.linux.keepsRefusedBytes);
      throw e;
    } finally {
      if (isLocked) {
        pages.getLast().unlock();
      }
    }
  }

  private void send(long position, byte[] bytes, Runnable guard) {
    int flags = file.file.openFlags();
    int _ =
        kernel.await(
            file.transfer(
                position,
                bytes,
                write ->
                    kernel.files.write(
                        new KernelFiles.Write(file.handle, write, flags, guard),
                        file.bypassesCache)));
  }

  /** ftruncate(2): fuse_do_setattr. */
  void truncate(long size) {
    AttributeChange change = AttributeChange.ofSize(size);
    underLock(
        () -> {
          inode.isSizeUnstable = true;
          KernelConnection.Told told =
              kernel.call(
                  response ->
                      kernel.files.setAttributes(
                          inode.id,
                          file.thread,
                          change,
                          () -> kernel.vfs.setAttributes(inode.id, file.file, change, ROOT),
                          after -> response.complete(kernel.told(file.thread, after))));
          kernel.takeSize(inode, file.thread, told);
        });
  }

  /** fallocate(2) with mode 0: fuse_file_fallocate. */
  void allocate(long offset, int length) {
    underLock(
        () -> {
          inode.isSizeUnstable = true;
          fallocate(0, offset, length);
          if (kernel.linux.zeroesExtensions && offset + length > inode.size) {
            inode.truncatePages(inode.size, offset + length);
          }
          inode.changed(offset + length);
        });
  }

  /** fallocate(2) with FALLOC_FL_PUNCH_HOLE. */
  void punchHole(long offset, int length) {
    underLock(
        () -> {
          fallocate(PUNCH_HOLE_KEEP_SIZE, offset, length);
          inode.truncatePages(offset, offset + length);
          inode.expireAttributes();
        });
  }

  private void fallocate(int mode, long offset, int length) {
    var range = new KernelFiles.Allocation(mode, offset, length);
    boolean _ =
        kernel.<Boolean>call(
            response ->
                kernel.files.allocate(
                    file.file, file.thread, range, () -> response.complete(true)));
  }
}
