package io.distfs.client.file;

import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Orders the content of closed files before later changes. close(2) returns while a large file's
 * blocks are in flight; the next change waits until they are queued for commit. Otherwise a crash
 * could keep the removal of an original and lose its copy. Thread-safe.
 */
final class CloseBarrier {
  private final MetadataClient metadata;
  private final Map<InodeId, Closed> pending = new ConcurrentHashMap<>();

  private record Closed(OpenInode file, CompletableFuture<Void> flushed, long errorsBefore) {
    @Nullable FsException failure() {
      return file.errors().newsSince(errorsBefore).error();
    }
  }

  CloseBarrier(MetadataClient metadata) {
    this.metadata = metadata;
  }

  /** Starts to flush a file that is being closed. Does not block. */
  void close(OpenInode file) {
    long errorsBefore = file.errors().now();
    file.closeAhead();
    // Atomically, so that of two concurrent closes the one with the later batches stays.
    Closed closed =
        pending.compute(
            file.inode(), (_, _) -> new Closed(file, file.content().flushed(), errorsBefore));
    var _ =
        closed.flushed.thenRun(
            () -> {
              // A lost session fails later changes by itself. A full cluster does not.
              FsException failure = closed.failure();
              if (failure == null || failure.errno() != Errno.ENOSPC) {
                pending.remove(file.inode(), closed);
              }
            });
  }

  /** Returns when the files closed so far are queued for commit, or have failed. ETIMEDOUT. */
  void await() {
    List.copyOf(pending.values()).forEach(this::await);
  }

  private void await(Closed closed) {
    metadata.awaitDirty(closed.flushed, "upload of closed inode " + closed.file.inode());
  }

  /**
   * As {@link #await()} before a change, which fails if one of the files does.
   *
   * @param except a file that need not be waited for
   */
  void admitChange(@Nullable InodeId except) {
    if (pending.isEmpty()) {
      return;
    }
    for (Closed closed : List.copyOf(pending.values())) {
      InodeId inode = closed.file.inode();
      if (inode.equals(except)) {
        continue;
      }
      await(closed);
      FsException failure = closed.failure();
      if (failure != null) {
        pending.remove(inode, closed);
        throw new FsException(
            failure.errno(),
            "inode " + inode + ", closed before this change, was not saved",
            failure);
      }
    }
  }
}
