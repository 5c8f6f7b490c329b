package io.distfs.client.nio;

import io.distfs.shared.id.InodeId;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The locks that the channels of one filesystem hold or await. Java forbids them to overlap, shared
 * ones too. Thread-safe.
 */
final class LockTable {
  private final Map<InodeId, List<FileLock>> files = new ConcurrentHashMap<>();
  private final AtomicLong lastOwner = new AtomicLong();

  /** Each channel is an owner, so closing one does not release the locks of another. */
  long newOwner() {
    return lastOwner.incrementAndGet();
  }

  void add(InodeId file, FileLock lock) {
    files.merge(
        file,
        List.of(lock),
        (held, added) -> {
          if (held.stream().anyMatch(other -> other.overlaps(lock.position(), lock.size()))) {
            throw new OverlappingFileLockException();
          }
          return Stream.concat(held.stream(), added.stream()).toList();
        });
  }

  void remove(InodeId file, Predicate<FileLock> isGone) {
    files.computeIfPresent(
        file,
        (_, held) -> {
          List<FileLock> left = held.stream().filter(isGone.negate()).toList();
          return left.isEmpty() ? null : left;
        });
  }
}
