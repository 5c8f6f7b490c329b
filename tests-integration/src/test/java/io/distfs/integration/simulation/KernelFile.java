package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.KernelInode.END;
import static io.distfs.integration.simulation.SimulatedKernel.APPEND;
import static io.distfs.integration.simulation.SimulatedKernel.ROOT;
import static io.distfs.integration.simulation.SimulatedKernel.TRUNCATE;

import io.distfs.client.vfs.Vfs;
import io.distfs.mount.pagecache.IoRequest;
import io.distfs.mount.pagecache.KernelFiles;
import io.distfs.mount.pagecache.MappedIo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A file that one thread has open in a simulated kernel, and the requests through its handle. */
final class KernelFile {
  final KernelConnection kernel;
  final KernelInode inode;
  final int thread;
  final long handle;
  final Vfs.OpenFile file;

  /** FOPEN_DIRECT_IO. */
  final boolean bypassesCache;

  private final List<CompletableFuture<?>> inFlight = new ArrayList<>();

  private record Opened(Vfs.OpenFile file, KernelFiles.Opened flags) {}

  /** open(2), after the check of permissions that refreshes the attributes. */
  KernelFile(KernelConnection kernel, InodeId id, int flags, int thread) {
    this.kernel = kernel;
    this.inode = kernel.inode(id);
    this.thread = thread;
    this.handle = kernel.nextHandle();
    boolean _ = kernel.updateAttributes(inode, thread);
    Opened opened = kernel.call(response -> open(id, flags, response));
    this.file = opened.file;
    this.bypassesCache = opened.flags.bypassesCache();
    if ((flags & TRUNCATE) != 0) {
      inode.size = 0;
      inode.changed(0);
    }
    if ((flags & TRUNCATE) != 0 || !opened.flags.keepsPages()) {
      inode.invalidatePages(0, END);
    }
  }

  private void open(InodeId id, int flags, CompletableFuture<Opened> response) {
    Vfs.OpenFile opened = kernel.files.open(id, flags, ROOT);
    boolean isTaken = false;
    try {
      isTaken =
          kernel.files.opened(handle, opened, bits -> response.complete(new Opened(opened, bits)));
    } finally {
      if (!isTaken) {
        kernel.files.release(handle, opened);
      }
    }
  }

  boolean appends() {
    return (file.openFlags() & APPEND) != 0;
  }

  /** Sends a read or write of a buffer; the response is the count. */
  CompletableFuture<Integer> transfer(long offset, byte[] buffer, Consumer<IoRequest> worker) {
    CompletableFuture<Integer> sent =
        kernel.send(
            response -> {
              Consumer<Errno> error =
                  errno -> response.completeExceptionally(new FsException(errno, "at " + offset));
              var later = new Detached(ByteBuffer.wrap(buffer), response, error);
              worker.accept(
                  new IoRequest(
                      file,
                      thread,
                      offset,
                      ByteBuffer.wrap(buffer),
                      new IoRequest.Response(
                          response::complete,
                          error,
                          () -> new MappedIo.Request(0, thread, file, offset, later),
                          () -> (rest, mayBlock) -> resume(rest, mayBlock, response))));
            });
    inFlight.removeIf(CompletableFuture::isDone);
    inFlight.add(sent);
    return sent;
  }

  /** As the direct adapter finishes a deferred read. */
  private static void resume(Runnable rest, boolean mayBlock, CompletableFuture<Integer> response) {
    Runnable guarded =
        () -> {
          try {
            rest.run();
          } catch (FsException e) {
            response.completeExceptionally(e);
          }
        };
    if (mayBlock) {
      Thread _ = Scheduler.current().start(ThreadKind.PLATFORM, "fuse", guarded);
    } else {
      guarded.run();
    }
  }

  private record Detached(
      ByteBuffer buffer, CompletableFuture<Integer> count, Consumer<Errno> error)
      implements MappedIo.Response {
    @Override
    public void data(byte[] bytes) {
      buffer.put(0, bytes);
      count.complete(bytes.length);
    }

    @Override
    public void written(int bytes) {
      count.complete(bytes);
    }

    @Override
    public void error(Errno errno) {
      error.accept(errno);
    }
  }

  private void call(Runnable request) {
    boolean _ =
        kernel.<Boolean>call(
            response -> {
              request.run();
              response.complete(true);
            });
  }

  void sync() {
    call(() -> kernel.files.sync(file, false));
  }

  /** Takes a shared lock, and releases it. */
  void lockBriefly() {
    var lock = new FileLock(FileLock.Kind.FLOCK, FileLock.Mode.SHARED, 0, END, handle, thread);
    call(() -> kernel.vfs.lock(file, lock, true));
    call(() -> kernel.vfs.lock(file, lock.unlocked(), false));
  }

  /** The handle is released when its readahead has ended. */
  void close() {
    try {
      call(() -> kernel.files.flush(handle, file, handle));
    } finally {
      inFlight.forEach(request -> request.handle((_, _) -> true).join());
      call(() -> kernel.files.release(handle, file));
    }
  }
}
