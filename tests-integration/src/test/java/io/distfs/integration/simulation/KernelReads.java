package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.KernelInode.PAGE;

import io.distfs.integration.simulation.KernelInode.Page;
import io.distfs.mount.pagecache.PageCallers.Sleep;
import io.distfs.mount.pagecache.PageCallers.State;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** How Linux reads a file: {@code mm/filemap.c}, over {@code fs/fuse/file.c}. */
final class KernelReads {
  private static final int WINDOW_PAGES_MAX = 8;
  private static final int REQUEST_PAGES_MAX = 4;

  private final KernelFile file;
  private final KernelConnection kernel;
  private final KernelInode inode;

  /** Whether the last call was limited by a cached size that the kernel had not revalidated. */
  boolean usedCachedSize;

  KernelReads(KernelFile file) {
    this.file = file;
    this.kernel = file.kernel;
    this.inode = file.inode;
  }

  /** pread(2). */
  byte[] read(long offset, int length) {
    usedCachedSize = false;
    if (file.bypassesCache) {
      byte[] bytes = new byte[length];
      var count =
          file.transfer(offset, bytes, read -> kernel.files.readUncached(file.handle, read));
      return Arrays.copyOf(bytes, kernel.await(count));
    }
    if (offset + length > inode.size) {
      usedCachedSize = !kernel.updateAttributes(inode, file.thread);
    }
    return readPages(offset, length);
  }

  /** sendfile(2), which takes the cached size as it is. */
  byte[] splice(long offset, int length) {
    usedCachedSize = true;
    return readPages(offset, length);
  }

  /** filemap_read. */
  private byte[] readPages(long offset, int length) {
    ByteArrayOutputStream copied = new ByteArrayOutputStream();
    for (long at = offset;
        at < Math.min(offset + length, inode.size);
        at = offset + copied.size()) {
      Page page = upToDatePage(at, true);
      long end = Math.min(Math.min(offset + length, inode.size), page.offset + PAGE);
      copied.write(page.bytes, (int) (at - page.offset), (int) Math.max(0, end - at));
    }
    return copied.toByteArray();
  }

  /**
   * filemap_fault: the bytes from an offset to the end of its page, which has zeros after the end
   * of the file. None for SIGBUS beyond the cached size.
   *
   * @param readsAhead false as with MADV_RANDOM
   */
  byte[] fault(long offset, boolean readsAhead) {
    usedCachedSize = true;
    if (KernelInode.pageOf(offset) >= inode.size) {
      return new byte[0];
    }
    kernel.faulting.add(file.thread);
    try {
      Page page = upToDatePage(offset, readsAhead);
      return page.offset >= inode.size
          ? new byte[0]
          : Arrays.copyOfRange(page.bytes, (int) (offset - page.offset), PAGE);
    } finally {
      kernel.faulting.remove(file.thread);
    }
  }

  /** filemap_get_pages. */
  private Page upToDatePage(long offset, boolean readsAhead) {
    while (true) {
      if (inode.find(offset) == null && readsAhead) {
        readAhead(KernelInode.pageOf(offset));
      }
      Page page = inode.find(offset);
      if (page != null && page.isUpToDate) {
        return page;
      }
      if (page == null || !page.isLocked()) {
        return readPage(inode.grab(offset));
      }
      kernel.sleeping.put(file.thread, Sleep.ON_A_PAGE);
      page.awaitUnlocked();
      kernel.sleeping.remove(file.thread);
    }
  }

  /** fuse_read_folio: the caller itself processes the response, and gets its error. */
  private Page readPage(Page page) {
    kernel.sleeping.put(file.thread, Sleep.ON_A_RESPONSE);
    try {
      long version = inode.version;
      byte[] bytes = new byte[PAGE];
      CompletableFuture<Integer> response = request(page.offset, bytes);
      int count =
          kernel.await(
              response.whenComplete((_, _) -> kernel.states.put(file.thread, State.RUNNABLE)));
      kernel.preempt(file.thread);
      fill(List.of(page), bytes, count, version);
      return page;
    } catch (FsException e) {
      throw kernel.linux.hidesReadErrors ? new FsException(Errno.EIO, "a page", e) : e;
    } finally {
      kernel.sleeping.remove(file.thread);
      kernel.states.remove(file.thread);
      page.unlock();
    }
  }

  /** Adjacent missing pages of a window share a request. */
  private void readAhead(long from) {
    long to = Math.min(inode.size, from + PAGE * kernel.random.nextLong(1, WINDOW_PAGES_MAX + 1));
    List<Page> run = new ArrayList<>();
    for (long at = from; at < to; at += PAGE) {
      boolean isMissing = inode.find(at) == null;
      if (isMissing) {
        run.add(inode.grab(at));
      }
      if (!run.isEmpty() && (!isMissing || run.size() == REQUEST_PAGES_MAX || at + PAGE >= to)) {
        readInBackground(List.copyOf(run));
        run.clear();
      }
    }
  }

  /** fuse_readpages_end runs in the daemon's thread, and ignores an error. */
  private void readInBackground(List<Page> pages) {
    long version = inode.version;
    byte[] bytes = new byte[pages.size() * PAGE];
    var _ =
        request(pages.getFirst().offset, bytes)
            .whenComplete(
                (count, failure) -> {
                  if (failure == null) {
                    fill(pages, bytes, count, version);
                  }
                  pages.forEach(Page::unlock);
                });
  }

  private CompletableFuture<Integer> request(long offset, byte[] room) {
    RunLog.note(
        () -> "thread %d requests %d bytes at %d".formatted(file.thread, room.length, offset));
    return file.transfer(offset, room, read -> kernel.files.readPages(file.handle, read));
  }

  private void fill(List<Page> pages, byte[] bytes, int count, long version) {
    long offset = pages.getFirst().offset;
    Arrays.fill(bytes, count, bytes.length, (byte) 0);
    if (count < bytes.length) {
      inode.endedShort(offset + count, version);
    }
    RunLog.note(() -> "%d bytes at %d; the cached size is %d".formatted(count, offset, inode.size));
    for (Page page : pages) {
      System.arraycopy(bytes, (int) (page.offset - offset), page.bytes, 0, PAGE);
      page.isUpToDate = true;
    }
  }
}
