package io.distfs.cli.view;

import io.distfs.shared.fs.FilesystemStatistics;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the filesystem has and what is left of it. Immutable.
 *
 * @param reclaimableBytes what compaction could free; negative if unknown
 */
public record SpaceView(FilesystemStatistics statistics, long reclaimableBytes) {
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
        + "inodes  "
        + Units.count(statistics.inodesUsed())
        + " used, "
        + Units.count(statistics.inodesFree())
        + " free\n";
  }

  /** {@code distfs stat --json}. */
  public Map<String, @Nullable Object> json() {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("totalBytes", statistics.totalBytes());
    json.put("usedBytes", statistics.totalBytes() - statistics.freeBytes());
    json.put("freeBytes", statistics.freeBytes());
    json.put("reclaimableBytes", reclaimableBytes < 0 ? null : reclaimableBytes);
    json.put("inodesUsed", statistics.inodesUsed());
    json.put("inodesFree", statistics.inodesFree());
    return json;
  }
}
