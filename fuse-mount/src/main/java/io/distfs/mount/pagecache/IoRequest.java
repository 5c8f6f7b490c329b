package io.distfs.mount.pagecache;

import io.distfs.client.file.PendingRead;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A decoded FUSE_READ or FUSE_WRITE.
 *
 * @param thread the caller; 0 if it is in another pid namespace
 * @param buffer the room for a read, or the data of a write; its position stays unchanged
 */
public record IoRequest(
    Vfs.OpenFile file, int thread, long offset, ByteBuffer buffer, Response response) {
  private static final Logger LOG = LoggerFactory.getLogger(IoRequest.class);

  /**
   * Encodes the one response. Confined to the thread that handles the request, until it is
   * deferred.
   *
   * @param success takes the count of bytes read into the buffer, or written; false if the caller
   *     is gone
   * @param detachment gives the request in a form that outlives its worker's memory
   * @param deferral lets the worker go on without a response, and keeps the buffer valid; gives
   *     null if the worker has to wait
   */
  public record Response(
      IntPredicate success,
      Consumer<Errno> failure,
      Supplier<MappedIo.Request> detachment,
      Supplier<@Nullable Deferral> deferral) {
    /** For a request that stays with its worker. */
    public Response(
        IntPredicate success, Consumer<Errno> failure, Supplier<MappedIo.Request> detachment) {
      this(success, failure, detachment, () -> null);
    }

    boolean transferred(int count) {
      return success.test(count);
    }

    void error(Errno errno) {
      failure.accept(errno);
    }

    MappedIo.Request detach() {
      return detachment.get();
    }
  }

  /** A request that has left its worker. */
  @FunctionalInterface
  public interface Deferral {
    /**
     * Called once, with what responds unless it throws.
     *
     * @param mayBlock if not, it runs on the calling thread
     */
    void finish(Runnable rest, boolean mayBlock);
  }

  /**
   * Runs the rest of a read once its blocks have arrived. If it can, it frees the worker meanwhile,
   * and the thread that receives them responds: that saves two switches between threads.
   *
   * @param shortcut for a filled buffer: gives what responds without blocking, or null for the rest
   */
  void whenRead(PendingRead read, Supplier<@Nullable Runnable> shortcut, Runnable rest) {
    Deferral deferral = read.poll() == null ? null : response.deferral.get();
    if (deferral == null) {
      rest.run();
      return;
    }
    var _ =
        filled(read)
            .thenApply(_ -> Optional.ofNullable(read.isFull() ? shortcut.get() : null))
            .whenComplete(
                (quick, failure) -> {
                  if (failure != null) {
                    LOG.error("a read of inode {} is continued after a failure", inode(), failure);
                  }
                  boolean mayBlock = failure != null || quick.isEmpty();
                  deferral.finish(mayBlock ? rest : quick.get(), mayBlock);
                });
  }

  private static CompletableFuture<Void> filled(PendingRead read) {
    CompletableFuture<Void> next = read.poll();
    return next == null
        ? CompletableFuture.completedFuture(null)
        : next.thenCompose(_ -> filled(read));
  }

  InodeId inode() {
    return file.inode();
  }

  int length() {
    return buffer.remaining();
  }

  long end() {
    return offset + length();
  }
}
