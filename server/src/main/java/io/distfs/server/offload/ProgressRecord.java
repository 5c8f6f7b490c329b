package io.distfs.server.offload;

import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.ClusterId;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * How far the metadata had got when the leader last told a bucket. The object's name holds it all,
 * so no record is ever overwritten, and a late write cannot hide a newer one. Format: {@code
 * docs/internals/deletions.md}. Immutable.
 *
 * @param index the log entry up to which the writer had applied
 * @param stamp the store's {@linkplain io.distfs.rules.row.StoreRecord#scrubbedSeconds stamp} at
 *     that entry
 * @param previousStamp the newest stamp that the writer knew before
 * @param scrubbedSeconds when the last scrub ended
 * @param isComplete whether the metadata was shown to know all objects from before the first
 *     record, so that one that it does not know is a leak
 */
record ProgressRecord(
    long index, long stamp, long previousStamp, long scrubbedSeconds, boolean isComplete) {
  private static final Pattern FIELDS =
      Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})-([0-9a-f]{16})-([0-9a-f]{16})-([01])");

  /** How the names of a store's records begin. No store has a dot in its name. */
  static String start(ClusterId cluster, StorageClass.InStore store) {
    return start(cluster, store.name());
  }

  static String start(ClusterId cluster, String storeName) {
    return directory(cluster) + storeName + ".";
  }

  /** Of the records of all stores. */
  static String directory(ClusterId cluster) {
    return cluster + "/progress/";
  }

  /** The rest of the name. */
  String encode() {
    return "%016x-%016x-%016x-%016x-%s"
        .formatted(index, stamp, previousStamp, scrubbedSeconds, isComplete ? "1" : "0");
  }

  /** Null for anything that {@link #encode} cannot have written. */
  static @Nullable ProgressRecord decode(String text) {
    Matcher fields = FIELDS.matcher(text);
    return fields.matches()
        ? new ProgressRecord(
            number(fields, 1),
            number(fields, 2),
            number(fields, 3),
            number(fields, 4),
            fields.group(5).equals("1"))
        : null;
  }

  private static long number(Matcher fields, int group) {
    return HexFormat.fromHexDigitsToLong(fields.group(group));
  }

  /** Whether this record's writer had all that the other's had. */
  boolean supersedes(ProgressRecord other) {
    return index > other.index && previousStamp >= other.stamp;
  }
}
