package io.distfs.mount.jnr;

import io.distfs.client.vfs.Vfs;
import io.distfs.client.vfs.Vfs.OpenFile;
import io.distfs.mount.adapter.HandleTable;
import io.distfs.mount.adapter.LeasedKernel;
import io.distfs.mount.adapter.MappedIo;
import io.distfs.mount.adapter.PageCachePolicy;
import io.distfs.mount.adapter.RacingOpens;
import io.distfs.mount.adapter.UncachedReads;
import io.distfs.mount.adapter.WritesUnderWay;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import java.nio.ByteBuffer;

/**
 * open, create, read, write, flush, release, fsync and fallocate. Data passes as buffers over
 * libfuse's and this adapter's native memory, never through arrays. Thread-safe.
 */
final class FileOperations {
  private static final int SETGID = 02000;

  /** Of open(2), as the request that writes carries it. */
  private static final int O_APPEND = 02000;

  /** O_SYNC has this bit too. */
  private static final int O_DSYNC = 010000;

  private final Vfs vfs;
  private final Replies replies;
  private final Callers callers;
  private final HandleTable<OpenFile> files;
  private final PageCachePolicy pageCache;
  private final KernelPages kernel;
  private final LeasedKernel leased;
  private final MappedIo mapped;
  private final RacingOpens opens;
  private final WritesUnderWay writes = new WritesUnderWay();

  /** What the kernel has cached of files: when it may stay, and how it is told to go. */
  record Pages(PageCachePolicy policy, KernelPages kernel, LeasedKernel leased, MappedIo mapped) {}

  FileOperations(
      Vfs vfs,
      Replies replies,
      Callers callers,
      HandleTable<OpenFile> files,
      Pages pages,
      RacingOpens opens) {
    this.vfs = vfs;
    this.replies = replies;
    this.callers = callers;
    this.files = files;
    this.pageCache = pages.policy();
    this.kernel = pages.kernel();
    this.leased = pages.leased();
    this.mapped = pages.mapped();
    this.opens = opens;
  }

  void register(OperationTable table) {
    table.set(Operation.OPEN, this::open);
    table.set(Operation.CREATE, this::create);
    table.set(Operation.READ, this::read);
    table.set(Operation.WRITE, this::write);
    table.set(Operation.FLUSH, this::flush);
    table.set(Operation.RELEASE, this::release);
    table.set(Operation.FSYNC, this::sync);
    table.set(Operation.FALLOCATE, this::allocate);
  }

  private void open(long request, long inode, long fileInfo) {
    replies.answering(
        request,
        "open",
        () -> {
          int flags = FileInfoLayout.openFlags(fileInfo);
          OpenFile file = opens.open(new InodeId(inode), flags, callers.of(request));
          handOut(
              file,
              fileInfo,
              (attributes, sameContent) -> {
                if (!sameContent) {
                  // With the pages goes the size: a file that another mount has let grow would be
                  // cut where it ended before.
                  kernel.attributesChanged(file.inode());
                }
                return replies.opened(request, fileInfo);
              });
        });
  }

  private void create(long request, long parent, long name, long mode, long fileInfo) {
    replies.answering(
        request,
        "create",
        () -> {
          int flags = FileInfoLayout.openFlags(fileInfo);
          FileName fileName = FileName.of(Memory.stringBytes(name));
          Credentials caller =
              (mode & SETGID) != 0 ? callers.withGroups(request) : callers.of(request);
          NewMode masked = NewMode.of((int) mode);
          var call = new RacingOpens.Create(new InodeId(parent), fileName, masked, flags, caller);
          OpenFile file = opens.create(call, _ -> {}, () -> false);
          handOut(
              file, fileInfo, (attributes, _) -> replies.created(request, attributes, fileInfo));
        });
  }

  /** Answers an open or create; false if the caller is gone. */
  private interface OpenAnswer {
    boolean send(Attributes attributes, boolean sameContent);
  }

  /** Gives the kernel a handle of an open file; what it does not take is released at once. */
  private void handOut(OpenFile file, long fileInfo, OpenAnswer answer) {
    long handle = files.add(file);
    leased.opened(file.inode());
    boolean taken = false;
    long begun = System.nanoTime();
    try {
      Attributes attributes = vfs.getAttributes(file.inode());
      boolean sameContent = pageCache.keepAtOpen(handle, attributes, vfs.takeLostPages(file));
      boolean keep = sameContent && leased.keepPages(file, attributes.size(), begun);
      FileInfoLayout.write(fileInfo, handle, pageCache.bypassed(), keep);
      taken = answer.send(attributes, sameContent);
    } finally {
      if (!taken) {
        pageCache.notOpened(handle, file.inode());
        releaseHandle(handle);
      }
    }
  }

  private void releaseHandle(long handle) {
    OpenFile file = files.remove(handle);
    leased.released(file.inode());
    vfs.release(file);
  }

  private void read(long request, long inode, long size, long offset, long fileInfo) {
    replies.answering(
        request,
        "read",
        () -> {
          long address = Scratch.address();
          long bytes = Math.min(size, Scratch.BYTES);
          long handle = FileInfoLayout.handle(fileInfo);
          OpenFile file = files.get(handle);
          pageCache.used(handle);
          ByteBuffer room = Memory.buffer(address, bytes);
          if (pageCache.bypassed() || FileInfoLayout.lockOwner(fileInfo) != 0) {
            replies.data(request, address, UncachedReads.read(vfs, file, offset, room));
          } else {
            try {
              writes.await(file.inode(), offset, bytes);
              leased.read(file, offset, room, count -> replies.data(request, address, count));
            } catch (FsException e) {
              mapped.readFailed(detach(request, file, offset), (int) bytes, e);
            }
          }
        });
  }

  private void write(long request, long inode, long data, long size, long offset, long fileInfo) {
    replies.answering(
        request,
        "write",
        () -> {
          long handle = FileInfoLayout.handle(fileInfo);
          OpenFile file = files.get(handle);
          pageCache.used(handle);
          int flags = FileInfoLayout.openFlags(fileInfo);
          ByteBuffer bytes = Memory.buffer(data, size);
          Runnable write =
              () ->
                  leased.write(
                      file.inode(),
                      offset,
                      (int) size,
                      () -> replies.written(request, written(file, flags, offset, bytes)),
                      () -> false);
          if (FileInfoLayout.isWriteBack(fileInfo)) {
            mapped.writeBack(detach(request, file, offset), bytes.slice(), write);
          } else {
            write.run();
          }
        });
  }

  private MappedIo.Request detach(long request, OpenFile file, long offset) {
    return new MappedIo.Request(
        CurrentRequest.unique(),
        callers.thread(request),
        file,
        offset,
        new DetachedResponse(replies, request));
  }

  private int written(OpenFile file, int flags, long offset, ByteBuffer bytes) {
    int count;
    try (WritesUnderWay.Write write = writes.begin(file.inode(), offset, bytes.remaining())) {
      count = vfs.write(file, (flags & O_APPEND) != 0 ? Vfs.AT_END : offset, bytes, write::close);
    }
    if ((flags & O_DSYNC) != 0) {
      vfs.sync(file, false);
    }
    return count;
  }

  private void flush(long request, long inode, long fileInfo) {
    replies.answering(
        request,
        "flush",
        () -> {
          long handle = FileInfoLayout.handle(fileInfo);
          OpenFile file = files.get(handle);
          pageCache.used(handle);
          vfs.closeDescriptor(file, FileInfoLayout.lockOwner(fileInfo));
          replies.ok(request);
        });
  }

  private void release(long request, long inode, long fileInfo) {
    replies.answering(
        request,
        "release",
        () -> {
          long handle = FileInfoLayout.handle(fileInfo);
          pageCache.used(handle);
          releaseHandle(handle);
          replies.ok(request);
        });
  }

  private void sync(long request, long inode, long dataOnly, long fileInfo) {
    replies.answering(
        request,
        "fsync",
        () -> {
          vfs.sync(files.get(FileInfoLayout.handle(fileInfo)), (int) dataOnly != 0);
          replies.ok(request);
        });
  }

  private void allocate(
      long request, long inode, long mode, long offset, long length, long fileInfo) {
    replies.answering(
        request,
        "fallocate",
        () -> {
          vfs.allocate(files.get(FileInfoLayout.handle(fileInfo)), (int) mode, offset, length);
          replies.ok(request);
        });
  }
}
