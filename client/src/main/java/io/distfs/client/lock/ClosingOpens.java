package io.distfs.client.lock;

import io.distfs.client.call.Waiting;
import io.distfs.shared.id.InodeId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Opens with locks whose last close may be over though nobody has said so yet: the kernel flushes a
 * file at each close(2), but sends the release of the last one without waiting for it. What the
 * program asks next may overtake that release, and find its own lock in the way. Thread-safe.
 */
final class ClosingOpens {
  /** The release is queued when close(2) returns: only threads that are busy hold it up. */
  private static final Duration PATIENCE = Duration.ofMillis(100);

  /** One of them, and when it is gone. */
  record Closing(InodeId inode, CompletableFuture<Void> released) {}

  /** By the number of the open. */
  private final ConcurrentHashMap<Long, Closing> closing = new ConcurrentHashMap<>();

  /** A descriptor of this open was closed, perhaps the last. */
  void flushed(Locks.Handle handle) {
    flushed(handle.inode(), handle.number());
  }

  void flushed(InodeId inode, long open) {
    closing.computeIfAbsent(open, _ -> new Closing(inode, new CompletableFuture<>()));
  }

  /** The open is in use, or gone together with its locks. */
  void settled(Locks.Handle handle) {
    Closing known = closing.remove(handle.number());
    if (known != null) {
      known.released().complete(null);
    }
  }

  /** The opens of a file that may be on their way out. */
  List<Closing> on(InodeId inode) {
    return closing.values().stream().filter(open -> open.inode().equals(inode)).toList();
  }

  /** Waits until these are gone, but not for long. */
  void awaitReleases(List<Closing> opens) {
    CompletableFuture<?>[] releases =
        opens.stream().map(Closing::released).toArray(CompletableFuture<?>[]::new);
    Waiting.upTo(CompletableFuture.allOf(releases), PATIENCE);
    // Those that did not go have other descriptors: nobody waits for them again.
    closing.values().removeAll(opens);
  }
}
