package io.distfs.integration.simulation;

import io.distfs.server.block.FaultyDirectory;
import io.distfs.server.block.FaultyMedium;
import io.distfs.server.block.StaleLists;
import io.distfs.server.block.format.Geometry;
import io.distfs.server.block.medium.BlockFileDirectory;
import io.distfs.server.tier.MoveWorker;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The block files of one server, and the filesystem of its data directory. */
final class SimulatedDisks extends FileStore {
  private static final int PAGE_BYTES = 4096;

  /** Larger than any capacity, with the reserve. */
  private static final long TOTAL_BYTES = 64L << 30;

  private final Map<Path, FaultyDirectory> directories = new TreeMap<>();
  private final Simulator simulator;
  private final RandomGenerator random;
  private final long fsyncNanos;
  private boolean isFull;
  private boolean isMetadataFull;
  private boolean isBroken;

  /** Only shards: other writes are not read back, and rely on their replicas. */
  boolean garblesShards;

  SimulatedDisks(Simulator simulator, String stream, long fsyncNanos) {
    this.simulator = simulator;
    this.random = simulator.stream(stream);
    this.fsyncNanos = fsyncNanos;
  }

  /** What the last process wrote is still in the page cache, or on the disk. */
  BlockFileDirectory open(Path path) {
    try {
      Files.writeString(Files.createDirectories(path).resolve("LOCK"), "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    FaultyDirectory directory =
        directories.compute(
            path, (_, old) -> old == null ? new FaultyDirectory(0) : old.reopened());
    directory.usableBytes(isFull ? 0 : TOTAL_BYTES);
    directory.onUse(
        medium -> {
          medium.onForce(() -> fsync(medium));
          medium.garbleIf(bytes -> garblesShards && bytes >= PAGE_BYTES && isWritingShard());
          medium.failAfter(isBroken ? 0 : Integer.MAX_VALUE);
        });
    return directory;
  }

  /** Checks the list here, because after a crash repair would hide most blocks that it lacks. */
  private void fsync(FaultyMedium medium) {
    Scheduler.current().parkNanos(random.nextLong(fsyncNanos / 2, 2 * fsyncNanos));
    if (StaleLists.isStale(medium)) {
      simulator.fail(
          new Violation(
              Violation.Invariant.DURABILITY,
              "a start would trust the stale block list of " + medium.name()));
    }
  }

  void cutPower() {
    directories.replaceAll((_, directory) -> directory.crash(random));
  }

  /** Something else has taken the free space, or has given it back. */
  void fill(boolean blocks, boolean metadata) {
    isFull = blocks;
    isMetadataFull = metadata;
    directories.values().forEach(directory -> directory.usableBytes(isFull ? 0 : TOTAL_BYTES));
    media().forEach(medium -> medium.full(blocks));
  }

  /** Every fsync fails. The files that it seals work again after a restart. */
  void setBroken(boolean broken) {
    isBroken = broken;
    if (broken) {
      media().forEach(medium -> medium.failAfter(0));
    } else {
      cutPower(); // which also forgets the seals
    }
  }

  /** Flips a bit in some of the pages that hold anything. */
  void rot(int pages) {
    for (FaultyMedium medium : media()) {
      MemorySegment memory = medium.memory();
      long first = Geometry.of(memory.byteSize(), PAGE_BYTES).dataOffset();
      long[] used =
          LongStream.iterate(first, at -> at < memory.byteSize(), at -> at + PAGE_BYTES)
              .filter(at -> memory.get(ValueLayout.JAVA_LONG_UNALIGNED, at) != 0)
              .toArray();
      for (int i = 0; i < pages && used.length > 0; i++) {
        long at = used[random.nextInt(used.length)];
        memory.set(ValueLayout.JAVA_BYTE, at, (byte) (memory.get(ValueLayout.JAVA_BYTE, at) ^ 1));
        medium.rot(at);
      }
    }
  }

  /** Those below a directory are lost. */
  void lose(Path directory) {
    directories.keySet().removeIf(path -> path.startsWith(directory));
  }

  private static boolean isWritingShard() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames.anyMatch(frame -> frame.getClassName().equals(MoveWorker.class.getName())));
  }

  private List<FaultyMedium> media() {
    return directories.values().stream().flatMap(directory -> directory.media().stream()).toList();
  }

  @Override
  public long getTotalSpace() {
    return TOTAL_BYTES;
  }

  @Override
  public long getUsableSpace() {
    return isMetadataFull ? 0 : TOTAL_BYTES;
  }

  @Override
  public long getUnallocatedSpace() {
    return getUsableSpace();
  }

  @Override
  public String name() {
    return "simulated";
  }

  @Override
  public String type() {
    return name();
  }

  @Override
  public String toString() {
    return name();
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public boolean supportsFileAttributeView(Class<? extends FileAttributeView> type) {
    return false;
  }

  @Override
  public boolean supportsFileAttributeView(String name) {
    return false;
  }

  @Override
  public <V extends FileStoreAttributeView> @Nullable V getFileStoreAttributeView(Class<V> type) {
    return null;
  }

  @Override
  public Object getAttribute(String attribute) {
    throw new UnsupportedOperationException(attribute);
  }
}
