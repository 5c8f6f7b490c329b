package io.distfs.mount.jnr;

import io.distfs.client.vfs.Vfs;
import io.distfs.client.vfs.Vfs.OpenFile;
import io.distfs.mount.adapter.HandleTable;
import io.distfs.mount.pagecache.IoRequest;
import io.distfs.mount.pagecache.KernelFiles;
import io.distfs.rules.inode.Permission;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;

/**
 * open, create, read, write, flush, release, fsync and fallocate. Data passes as buffers over
 * libfuse's and this adapter's native memory, never through arrays. Thread-safe.
 */
final class FileOperations {
  private static final int SETGID = 02000;

  private final Vfs vfs;
  private final Replies replies;
  private final Callers callers;
  private final AclChecks acls;
  private final HandleTable<OpenFile> files;
  private final KernelFiles kernel;

  FileOperations(
      Vfs vfs, Replies replies, AclChecks acls, HandleTable<OpenFile> files, KernelFiles kernel) {
    this.vfs = vfs;
    this.replies = replies;
    this.callers = acls.callers();
    this.acls = acls;
    this.files = files;
    this.kernel = kernel;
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
          acls.requireOpen(request, inode, flags);
          OpenFile file = kernel.open(new InodeId(inode), flags, callers.of(request));
          long handle = files.add(file);
          handOut(
              handle,
              () ->
                  kernel.opened(
                      handle,
                      file,
                      opened -> replies.opened(request, encode(fileInfo, handle, opened))));
        });
  }

  private void create(long request, long parent, long name, long mode, long fileInfo) {
    replies.answering(
        request,
        "create",
        () -> {
          int flags = FileInfoLayout.openFlags(fileInfo);
          acls.require(request, parent, Permission.WRITE);
          FileName fileName = FileName.of(Memory.stringBytes(name));
          Credentials caller =
              (mode & SETGID) != 0 ? callers.withGroups(request) : callers.of(request);
          NewMode masked = NewMode.of((int) mode);
          var call = new KernelFiles.Create(new InodeId(parent), fileName, masked, flags, caller);
          OpenFile file = kernel.create(call, _ -> {}, () -> false);
          long handle = files.add(file);
          handOut(
              handle,
              () ->
                  kernel.created(
                      handle,
                      file,
                      opened ->
                          replies.created(
                              request, opened.attributes(), encode(fileInfo, handle, opened))));
        });
  }

  /** Returns the same {@code struct fuse_file_info}. */
  private static long encode(long fileInfo, long handle, KernelFiles.Opened opened) {
    FileInfoLayout.write(fileInfo, handle, opened.bypassesCache(), opened.keepsPages());
    return fileInfo;
  }

  /** What the kernel does not take is released at once. */
  private void handOut(long handle, BooleanSupplier response) {
    boolean taken = false;
    try {
      taken = response.getAsBoolean();
    } finally {
      if (!taken) {
        kernel.release(handle, files.remove(handle));
      }
    }
  }

  private void read(long request, long inode, long size, long offset, long fileInfo) {
    replies.answering(
        request,
        "read",
        () -> {
          long address = Scratch.address();
          long handle = FileInfoLayout.handle(fileInfo);
          ByteBuffer room = Memory.buffer(address, Math.min(size, Scratch.BYTES));
          IoRequest read =
              decode(request, handle, offset, room, count -> replies.data(request, address, count));
          if (FileInfoLayout.lockOwner(fileInfo) != 0) {
            kernel.readUncached(handle, read);
          } else {
            kernel.readPages(handle, read);
          }
        });
  }

  private void write(long request, long inode, long data, long size, long offset, long fileInfo) {
    replies.answering(
        request,
        "write",
        () -> {
          long handle = FileInfoLayout.handle(fileInfo);
          ByteBuffer bytes = Memory.buffer(data, size);
          boolean isDirect = FileInfoLayout.lockOwner(fileInfo) != 0;
          var write =
              new KernelFiles.Write(
                  handle,
                  decode(request, handle, offset, bytes, count -> replies.written(request, count)),
                  FileInfoLayout.openFlags(fileInfo),
                  isDirect ? () -> dropPrivileges(request, new InodeId(inode)) : () -> {});
          if (FileInfoLayout.isWriteBack(fileInfo)) {
            kernel.writeBack(write, false);
          } else {
            kernel.write(write, isDirect);
          }
        });
  }

  /** The kernel does so only before writes to its pages. */
  private void dropPrivileges(long request, InodeId inode) {
    if (!callers.of(request).isRoot()
        && vfs.dropPrivileges(inode, () -> callers.withGroups(request))) {
      kernel.attributesChanged(inode);
    }
  }

  private IoRequest decode(
      long request, long handle, long offset, ByteBuffer buffer, IntPredicate reply) {
    OpenFile file = files.get(handle);
    int thread = callers.thread(request);
    return new IoRequest(
        file,
        thread,
        offset,
        buffer,
        new IoRequest.Response(
            reply,
            errno -> replies.error(request, errno),
            () -> new DetachedResponse(replies, request).toRequest(thread, file, offset)));
  }

  private void flush(long request, long inode, long fileInfo) {
    replies.answering(
        request,
        "flush",
        () -> {
          long handle = FileInfoLayout.handle(fileInfo);
          kernel.flush(handle, files.get(handle), FileInfoLayout.lockOwner(fileInfo));
          replies.ok(request);
        });
  }

  private void release(long request, long inode, long fileInfo) {
    replies.answering(
        request,
        "release",
        () -> {
          long handle = FileInfoLayout.handle(fileInfo);
          kernel.release(handle, files.remove(handle));
          replies.ok(request);
        });
  }

  private void sync(long request, long inode, long dataOnly, long fileInfo) {
    replies.answering(
        request,
        "fsync",
        () -> {
          kernel.sync(files.get(FileInfoLayout.handle(fileInfo)), (int) dataOnly != 0);
          replies.ok(request);
        });
  }

  private void allocate(
      long request, long inode, long mode, long offset, long length, long fileInfo) {
    replies.answering(
        request,
        "fallocate",
        () ->
            kernel.allocate(
                files.get(FileInfoLayout.handle(fileInfo)),
                callers.thread(request),
                new KernelFiles.Allocation((int) mode, offset, length),
                () -> replies.ok(request)));
  }
}
