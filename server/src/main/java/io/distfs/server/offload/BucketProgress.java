package io.distfs.server.offload;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records that a bucket lists for one store, in the order of the log, and what they say about
 * some metadata. Pure; immutable.
 */
record BucketProgress(List<ProgressRecord> records) {
  /** Of the metadata: its last applied entry, and its stamp for the store. */
  record Position(long index, long stamp) {}

  BucketProgress {
    records = records.stream().sorted(Comparator.comparingLong(ProgressRecord::index)).toList();
  }

  @Nullable ProgressRecord newest() {
    return records.isEmpty() ? null : records.getLast();
  }

  /** To be deleted in this order, because one may be superseded by its successor alone. */
  List<ProgressRecord> superseded() {
    return records.stream().filter(this::isSuperseded).toList();
  }

  /** The others. There is one for each history that has written here. */
  List<ProgressRecord> heads() {
    return records.stream().filter(each -> !isSuperseded(each)).toList();
  }

  private boolean isSuperseded(ProgressRecord record) {
    return records.stream().anyMatch(other -> other.supersedes(record));
  }

  /**
   * What the bucket knows and the metadata lacks; null if nothing.
   *
   * @param verified a record that this metadata was found to cover, before a clock that was set
   *     back may have lowered its stamp
   */
  @Nullable String evidence(Position own, @Nullable ProgressRecord verified) {
    List<ProgressRecord> heads = heads();
    for (ProgressRecord head : heads.reversed()) {
      if (!head.equals(verified) && (head.stamp() > own.stamp() || head.index() > own.index())) {
        return "newer metadata used it at " + time(head);
      }
    }
    // One of them missed the other's record: by a stale listing, or because both were running.
    return heads.size() > 1
        ? "two copies of this cluster used it, at %s and %s"
            .formatted(time(heads.getFirst()), time(heads.getLast()))
        : null;
  }

  private static Instant time(ProgressRecord record) {
    return Instant.ofEpochSecond(Math.clamp(record.stamp(), 0, Instant.MAX.getEpochSecond()));
  }
}
