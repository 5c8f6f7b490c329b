package io.distfs.client.file;

import io.distfs.client.behind.Pace;
import io.distfs.client.content.FileContent;
import io.distfs.client.content.FlushBatch;
import io.distfs.client.trace.CallTrace;
import io.distfs.shared.error.FsException;
import io.distfs.shared.inspect.WaitReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The files with written bytes that have no place among the changes yet: has these leave in time,
 * and holds everybody up while some are overdue. Thread-safe.
 */
final class BufferedFiles {
  private final FileParts parts;
  private final Pace pace;
  private final ConcurrentHashMap.KeySetView<OpenInode, Boolean> files =
      ConcurrentHashMap.newKeySet();
  private volatile List<FlushBatch> overdue = List.of();

  BufferedFiles(FileParts parts) {
    this.parts = parts;
    this.pace = parts.behind().pace();
  }

  /** A file has been written to. */
  void add(OpenInode file) {
    // Neither add() nor computeIfAbsent() would wait for a removal in progress.
    var _ =
        files
            .getMap()
            .compute(
                file,
                (_, known) -> {
                  if (known == null) {
                    parts.ledger().mark(file.dirtyMark());
                  }
                  return true;
                });
  }

  /** Begins to flush what lies in buffers for long. Does not block. */
  void tick() {
    long now = parts.clock().nanos();
    long age =
        Math.min(
            parts.settings().writebackAge().toNanos(),
            parts.behind().leases().areRequired() ? pace.leavingNanos() : Long.MAX_VALUE);
    List<FlushBatch> late = new ArrayList<>();
    for (OpenInode file : files) {
      if (file.content().isOlderThan(age, now)) {
        file.flushSoon();
      }
      FlushBatch first = file.content().firstBatch();
      if (first != null
          && first.isPatient()
          && now - first.written().sinceNanos() > pace.ageNanosMax()) {
        late.add(first);
      }
      forgetIfClean(file);
    }
    overdue = late;
  }

  void forgetIfClean(OpenInode file) {
    // In one step with a look at it: who writes meanwhile adds it again afterwards.
    var _ =
        files
            .getMap()
            .computeIfPresent(
                file,
                (_, yes) -> {
                  if (file.isBuffered()) {
                    return yes;
                  }
                  parts.ledger().unmark(file.inode());
                  return null;
                });
  }

  /** Returns when nothing is overdue. ETIMEDOUT. */
  void awaitOverdue() {
    CallTrace.expect(WaitReason.BUFFER);
    overdue.forEach(batch -> parts.metadata().awaitDirty(batch.over(), "earlier writes"));
  }

  /** Whether the last tick has found any batch overdue. */
  boolean hasOverdue() {
    return !overdue.isEmpty();
  }

  boolean isOverdue(OpenInode file) {
    FlushBatch first = file.content().firstBatch();
    return first != null && overdue.contains(first);
  }

  /** The oldest batch in flight that holds bytes from before that time, or null. */
  @Nullable FlushBatch oldestBatch(long beforeNanos) {
    return files.stream()
        .map(file -> file.content().firstBatch())
        .filter(Objects::nonNull)
        .filter(batch -> batch.written().sinceNanos() - beforeNanos <= 0)
        .min(Comparator.comparingLong(batch -> batch.written().sinceNanos() - beforeNanos))
        .orElse(null);
  }

  /** Bytes that are written and not queued for commit yet. */
  long dirtyBytes() {
    return dirtyBytesUpTo(Long.MAX_VALUE);
  }

  /** As {@link #dirtyBytes}, of the files that have at most so many. */
  long dirtyBytesUpTo(long fileBytesMax) {
    return files.stream()
        .mapToLong(file -> file.content().dirtyBytes())
        .filter(bytes -> bytes <= fileBytesMax)
        .sum();
  }

  /** See {@link FileContent#sessionLost}. */
  void sessionLost() {
    files.forEach(file -> file.content().sessionLost());
  }

  /** Begins to flush all of them. */
  void flushSoon() {
    files.forEach(OpenInode::flushSoon);
  }

  /** Empties the buffers of mapped files, whose pages may arrive after their close. ETIMEDOUT. */
  void emptyMapped() {
    files.stream().filter(OpenInode::hasWrittenPages).forEach(OpenInode::emptyBuffer);
  }

  /** Returns when all earlier reservations of space have their place. ETIMEDOUT. */
  void awaitReservations() {
    files.forEach(OpenInode::awaitReservations);
  }

  /**
   * Returns when all that was written before has its place. ETIMEDOUT.
   *
   * @param own the file of whoever waits, if any
   * @return the first loss that another file has met meanwhile, or null
   */
  @Nullable FsException empty(@Nullable OpenInode own) {
    Map<OpenInode, Long> errorsBefore = new HashMap<>();
    files.forEach(file -> errorsBefore.put(file, file.errors().now()));
    Set<OpenInode> all = errorsBefore.keySet();
    all.forEach(OpenInode::flushSoon);
    Runnable wait = () -> all.forEach(OpenInode::awaitBatches);
    if (all.stream().anyMatch(file -> file != own && file.isBuffered())) {
      pace.hurryFor(wait);
    } else {
      wait.run();
    }
    FsException lost = null;
    for (Map.Entry<OpenInode, Long> one : errorsBefore.entrySet()) {
      OpenInode file = one.getKey();
      lost = lost != null || file == own ? lost : file.errors().newsSince(one.getValue()).error();
    }
    return lost;
  }
}
