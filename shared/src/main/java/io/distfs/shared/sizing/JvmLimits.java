package io.distfs.shared.sizing;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The memory limits of a server's or mount's JVM. A JVM cannot raise them once it runs, so the
 * launcher first runs a short-lived one that prints them. Immutable.
 *
 * @param cacheBytes the direct memory that the program needs besides that for the network
 */
public record JvmLimits(Sizes sizes, long cacheBytes, JavaOptions given) {
  private static final long MIB = 1L << 20;

  /** Network buffers use three quarters of their direct memory; pools waste the rest. */
  private static final double NETWORK_USE = 0.75;

  /** G1 lets the young generation grow to this part of the heap. */
  private static final double YOUNG_SHARE_MAX = 0.6;

  /** For this machine's cores, unless the options give their number. */
  public static JvmLimits of(long memoryBytes, long cacheBytes, JavaOptions given) {
    int cores = given.cores().orElse(Runtime.getRuntime().availableProcessors());
    return new JvmLimits(new Sizes(cores, roundedUp(memoryBytes)), roundedUp(cacheBytes), given);
  }

  /** The JVM options, with the properties from which {@link Hardware} derives all other sizes. */
  List<String> options() {
    long heapBytes = sizes.heapBytes();
    long directBytes = cacheBytes + (long) (sizes.networkBytes() / NETWORK_USE);
    List<String> options = new ArrayList<>();
    options.add("-D" + Hardware.MEMORY_PROPERTY + "=" + sizes.memoryBytes());
    options.add("-Xmx" + heapBytes / MIB + "m");
    options.add("-XX:MaxDirectMemorySize=" + directBytes / MIB + "m");
    given
        .directBytesMax()
        .map(limit -> (long) ((limit - cacheBytes) * NETWORK_USE))
        .ifPresent(bytes -> options.add("-D" + Hardware.NETWORK_PROPERTY + "=" + bytes));
    // A large heap is for live data. G1 would fill its share with garbage.
    if (heapBytes > Sizes.SMALL.heapBytes()
        && sizes.youngBytesMax() < heapBytes * YOUNG_SHARE_MAX
        && !given.sizeHeap()) {
      options.add("-XX:MaxNewSize=" + sizes.youngBytesMax() / MIB + "m");
    }
    return options;
  }

  /**
   * Prints the three lines that {@code bin/lib/limits.bash} reads: the user's options, the number
   * of malloc arenas, and the derived options followed by the program's own.
   */
  public void printForLauncher(List<String> ownOptions) {
    List<String> options = Stream.concat(options().stream(), ownOptions.stream()).toList();
    System.out.println(
        given.text() + "\n" + sizes.mallocArenas() + "\n" + String.join(" ", options));
  }

  private static long roundedUp(long bytes) {
    return Math.ceilDiv(bytes, MIB) * MIB;
  }
}
