package io.distfs.shared.fs;

import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ClusterId;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the object of a block in a store. None is ever used twice. Immutable.
 *
 * @param cluster the one that wrote it
 * @param ticket from the move grant: once that is closed, no row can come to reference the object
 * @param salt random, since a cluster whose disks were rolled back grants its tickets again
 */
public record ObjectId(ClusterId cluster, BlockId block, long ticket, long salt) {
  private static final Pattern NAME =
      Pattern.compile("([0-7][0-9a-f]{15})-([0-7][0-9a-f]{15})-([0-9a-f]{16})");

  /** Where a cluster's blocks lie below the prefix of a store. */
  public static String directory(ClusterId cluster) {
    return cluster + "/data/";
  }

  /** The key below the prefix. Names sort by block. */
  public String name() {
    return directory(cluster) + "%016x-%016x-%016x".formatted(block.value(), ticket, salt);
  }

  /** Reverses {@link #name}; null for anything that this cluster cannot have written. */
  public static @Nullable ObjectId parse(ClusterId cluster, String name) {
    String directory = directory(cluster);
    Matcher parts =
        NAME.matcher(name.startsWith(directory) ? name.substring(directory.length()) : "");
    return parts.matches()
        ? new ObjectId(cluster, new BlockId(number(parts, 1)), number(parts, 2), number(parts, 3))
        : null;
  }

  private static long number(Matcher parts, int group) {
    return HexFormat.fromHexDigitsToLong(parts.group(group));
  }
}
