package io.distfs.shared.message;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Checksums;
import java.util.List;

/** Requests several ranges of blocks from one server, each as {@link BlockRead} does. */
public record VectorRead(List<BlockRead> ranges) {
  /** Greatest number of ranges. */
  public static final int RANGES_MAX = 256;

  /** Greatest sum of their lengths: widened to whole units, they still fit into one frame. */
  public static final int BYTES_MAX = 2 << 20;

  public VectorRead {
    ranges = List.copyOf(ranges);
    long bytes = 0;
    for (BlockRead range : ranges) {
      bytes += range.length();
    }
    if (ranges.isEmpty() || ranges.size() > RANGES_MAX || bytes > BYTES_MAX) {
      throw new IllegalArgumentException(ranges.size() + " ranges of " + bytes + " bytes in total");
    }
  }

  /**
   * The result for one range.
   *
   * @param length its share of the payload; 0 on failure
   */
  public record Part(Errno status, int length, BlockRead.Reply read) {
    /** A range that the server could not read. */
    public static Part failed(Errno status) {
      return new Part(status, 0, new BlockRead.Reply(0, Checksums.wrap()));
    }
  }

  /**
   * Results for the first ranges, at least one; the payload holds their bytes in order. A server
   * with a slow disk stops early, and the client requests the rest again.
   */
  public record Reply(List<Part> parts) {
    public Reply {
      parts = List.copyOf(parts);
    }
  }
}
