package io.distfs.cli.view;

import io.distfs.shared.fs.FilesystemStatistics;
import io.distfs.shared.message.Answer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the filesystem has and what is left of it. Immutable.
 *
 * @param reclaimableBytes what compaction could free; negative if unknown
 */
public record SpaceView(
    FilesystemStatistics statistics,
    long reclaimableBytes,
    Answer.Savings savings,
    int snapshotsDeleting) {
  /** {@code distfs stat} for people. */
  public String text() {
    long used = statistics.totalBytes() - statistics.freeBytes();
    return "space   "
        + Units.bytes(statistics.totalBytes())
        + " usable, "
        + Units.bytes(used)
        + " used, "
        + Units.bytes(statistics.freeBytes())
        + " free"
        + (reclaimableBytes > 0
            ? ", " + Units.bytes(reclaimableBytes) + " more after 'distfs compact'"
            : "")
        + "\n"
        + savingsText()
        + "inodes  "
        + Units.count(statistics.inodesUsed())
        + " used, "
        + Units.count(statistics.inodesFree())
        + " free\n";
  }

  private String savingsText() {
    return savings.equals(Answer.Savings.NONE)
        ? ""
        : "saved   %s by compression, %s by deduplication (%s blocks to check)\n"
            .formatted(
                Units.bytes(savings.compressionBytes()),
                Units.bytes(savings.dedupBytes()),
                Units.count(savings.dedupPendingBlocks()));
  }

  /** {@code distfs stat --json}. */
  public Map<String, @Nullable Object> json() {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("totalBytes", statistics.totalBytes());
    json.put("usedBytes", statistics.totalBytes() - statistics.freeBytes());
    json.put("freeBytes", statistics.freeBytes());
    json.put("reclaimableBytes", reclaimableBytes < 0 ? null : reclaimableBytes);
    json.put("compressionSavedBytes", savings.compressionBytes());
    json.put("dedupSavedBytes", savings.dedupBytes());
    json.put("dedupPendingBlocks", savings.dedupPendingBlocks());
    json.put("snapshotsDeleting", snapshotsDeleting);
    json.put("inodesUsed", statistics.inodesUsed());
    json.put("inodesFree", statistics.inodesFree());
    return json;
  }
}
