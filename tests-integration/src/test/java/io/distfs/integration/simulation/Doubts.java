package io.distfs.integration.simulation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * When one run of a mount may have lost acknowledged changes, and when it has fsynced. A change is
 * in doubt from the last fsync before such a loss until the first one after it.
 */
final class Doubts {
  private final List<Span> losses = new ArrayList<>();
  private final List<Span> syncs = new ArrayList<>();
  private final Set<Span> commits = new HashSet<>();
  private final List<Miss> misses = new ArrayList<>();

  private record Span(long fromNanos, long toNanos) {}

  private record Miss(Span span, long oldestNanos) {}

  /** A loss may have occurred at some time in this span. */
  void lost(long fromNanos, long toNanos) {
    losses.add(new Span(fromNanos, toNanos));
  }

  void synced(long begunNanos, long endedNanos) {
    syncs.add(new Span(begunNanos, endedNanos));
  }

  /** The call of exactly this span has waited for its commit, and is never in doubt. */
  void committed(long begunNanos, long endedNanos) {
    commits.add(new Span(begunNanos, endedNanos));
  }

  /** Whether no fsync has succeeded since the last loss. */
  boolean isOpen() {
    return !losses.isEmpty()
        && syncs.stream().noneMatch(sync -> losses.getLast().toNanos < sync.fromNanos);
  }

  /** When the last fsync began that had ended by then, or 0. */
  long syncedBefore(long nanos) {
    return syncs.stream()
        .filter(sync -> sync.toNanos < nanos)
        .mapToLong(Span::fromNanos)
        .max()
        .orElse(0);
  }

  /** In this span its reads may show an older state: see {@link MissedChanges}. */
  void missed(long fromNanos, long toNanos, long oldestNanos) {
    misses.add(new Miss(new Span(fromNanos, toNanos), oldestNanos));
  }

  /** The time of the oldest state that a read may show. */
  long oldestVisible(long begunNanos, long endedNanos) {
    return misses.stream()
        .filter(miss -> miss.span.fromNanos <= endedNanos && begunNanos <= miss.span.toNanos)
        .mapToLong(Miss::oldestNanos)
        .reduce(begunNanos, Math::min);
  }

  int count() {
    return losses.size();
  }

  /** Whether what a call has changed or seen may have been taken back. */
  boolean covers(long begunNanos, long endedNanos) {
    return !commits.contains(new Span(begunNanos, endedNanos))
        && losses.stream()
            .anyMatch(
                loss ->
                    syncs.stream()
                        .noneMatch(
                            sync ->
                                (endedNanos < sync.fromNanos && sync.toNanos < loss.fromNanos)
                                    || (loss.toNanos < sync.fromNanos
                                        && sync.toNanos < begunNanos)));
  }
}
