package io.distfs.shared.sizing;

/**
 * The sizes of pools, caches and connections, as a pure function of the resources of a process. No
 * size falls below that of {@link #SMALL}, or shrinks with more resources. {@link Hardware#sizes}
 * has those of this process. Immutable.
 *
 * @param cores the processors that the process may use
 * @param memoryBytes the {@code memory} setting
 * @param networkBytesMax what an explicit limit on direct memory leaves for the network
 */
public record Sizes(int cores, long memoryBytes, long networkBytesMax) {
  private static final long MIB = 1L << 20;

  /** The smallest sizes. */
  public static final Sizes SMALL = new Sizes(2, 1024 * MIB);

  public Sizes {
    if (cores < 1 || memoryBytes < 1) {
      throw new IllegalArgumentException(cores + " cores and " + memoryBytes + " bytes of memory");
    }
  }

  /** Without an explicit limit on direct memory. */
  public Sizes(int cores, long memoryBytes) {
    this(cores, memoryBytes, Long.MAX_VALUE);
  }

  /** The heap's limit. Beyond 30 GiB, references would take twice the space. */
  long heapBytes() {
    return Math.min(512 * MIB + Math.max(0, memoryBytes - SMALL.memoryBytes) / 4, 30_720 * MIB);
  }

  /** The most that the young generation needs: the rate of garbage depends on the cores. */
  long youngBytesMax() {
    return Math.max(304, 64L * cores) * MIB;
  }

  /** With malloc's default of one arena per thread, freed native memory would stay resident. */
  int mallocArenas() {
    return Math.clamp(cores / 4, 2, 16);
  }

  /** A server's event loops. One encrypts about 350 MB/s, so 16 fill two links of 25 Gbit/s. */
  public int serverEventLoops() {
    return Math.clamp(cores / 2, 2, 16);
  }

  /** The event loops for outgoing connections. A client leaves most cores to applications. */
  public int clientEventLoops() {
    return Math.clamp(cores / 4, 2, 8);
  }

  /** The most connections for block data to one server. More than event loops gain nothing. */
  public int bulkConnectionsMax() {
    return Math.clamp(cores / 2, 1, clientEventLoops());
  }

  /** The direct memory for all network buffers, prefetched data included. */
  public long networkBytes() {
    return Math.clamp(Math.min(memoryBytes / 8, networkBytesMax), 192 * MIB, 1536 * MIB);
  }

  /** The most that a mount prefetches. 128 MiB cover 25 Gbit/s for 40 ms. */
  public long prefetchBytesMax() {
    return Math.min(networkBytes() / 12, 16 * MIB * bulkConnectionsMax());
  }

  /** The threads that serve metadata queries. */
  public int queryThreads() {
    return Math.clamp(cores, 4, 64);
  }

  /** The metadata store's cache: a quarter of the memory beyond that of {@link #SMALL}. */
  public long metadataCacheBytes() {
    return 64 * MIB + Math.max(0, memoryBytes - SMALL.memoryBytes) / 4 / MIB * MIB;
  }

  /** The shards of a metadata cache: a power of two, one per query thread, of 16 MiB or more. */
  public int metadataCacheShards(long cacheBytes) {
    return Integer.highestOneBit(Math.clamp(cacheBytes / (16 * MIB), 4, queryThreads()));
  }

  /** The metadata store's concurrent flushes and compactions. */
  public int metadataJobs(DiskKind disk) {
    return disk == DiskKind.SOLID_STATE ? Math.clamp(cores / 4, 2, 8) : 2;
  }

  /** The files that the metadata store keeps open. Most descriptors remain for other uses. */
  public static int metadataOpenFiles(long descriptorsMax) {
    return Math.clamp(descriptorsMax / 8, 1024, 65_536);
  }

  /** The concurrent reads of one disk; likewise its writes and its fsyncs. */
  public int diskThreads(DiskKind disk) {
    return disk == DiskKind.SOLID_STATE ? Math.clamp(2L * cores, 4, 32) : 4;
  }

  /** The concurrent repair copies to one disk while it also serves clients. */
  public int busyRepairCopies(DiskKind disk) {
    return diskThreads(disk) / 4;
  }

  /** The same for all disks of a server together, since copies also take its cores. */
  public int busyRepairCopiesMax() {
    return Math.clamp(cores, 2, repairThreads() / 4);
  }

  /**
   * The threads that make repair copies. Each waits for an fsync, so this many small blocks share
   * one. Each may hold a block in memory.
   */
  public int repairThreads() {
    return Math.clamp(Math.min(4L * cores, memoryBytes / (128 * MIB)), 16, 64);
  }

  /** The most threads that work on FUSE requests without having blocked. */
  public int fuseWorkersBusyMax() {
    return Math.clamp(cores / 2, 1, 8);
  }
}
