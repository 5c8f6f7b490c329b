package io.distfs.integration.simulation;

import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.rules.row.Table;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.server.store.DurableMetaStore;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Scheduler;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Metadata in memory, of which a crash loses what was not flushed. */
final class SimulatedStore implements DurableMetaStore {
  private static final int CALLS_PER_FLUSH = 10;

  private final Disk disk;
  private final Map<Path, InMemoryMetaStore> checkpoints;
  private InMemoryMetaStore live;

  /** A copy that readers share until the next write. */
  private @Nullable InMemoryMetaStore frozen;

  private Function<MetadataDamage, FsException> onDamage = damage -> damage.asError(Errno.EIO);
  private boolean isClosed;

  /** What outlasts a process. Its store is never written. */
  static final class Disk {
    InMemoryMetaStore flushed = new InMemoryMetaStore();

    /** A table that cannot be read. */
    @Nullable Table damaged;

    void install(InMemoryMetaStore checkpoint) {
      flushed = checkpoint;
      damaged = null;
    }
  }

  /**
   * @param checkpoints those of all servers, by directories that do not exist
   */
  SimulatedStore(Disk disk, Map<Path, InMemoryMetaStore> checkpoints) {
    this.disk = disk;
    this.checkpoints = checkpoints;
    this.live = disk.flushed.copy();
  }

  /** The state as it is now, damaged or not. */
  InMemoryMetaStore frozen() {
    if (frozen == null) {
      frozen = live.copy();
    }
    return frozen;
  }

  private void requireReadable(Table table) {
    if (table == disk.damaged) {
      throw onDamage.apply(MetadataDamage.corrupt("a checksum of " + table + " is wrong", null));
    }
  }

  private InMemoryMetaStore open() {
    if (isClosed) {
      throw new FsException(Errno.EHOSTDOWN, "the state store is closed");
    }
    return live;
  }

  private final class View implements Snapshot {
    private final InMemoryMetaStore rows = frozen();

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
      requireReadable(table);
      return rows.get(table, key);
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte[] to) {
      requireReadable(table);
      return rows.scan(table, from, to);
    }

    @Override
    public void close() {}
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    requireReadable(table);
    return open().get(table, key);
  }

  @Override
  public Cursor scan(Table table, byte[] from, byte[] to) {
    requireReadable(table);
    return open().scan(table, from, to);
  }

  @Override
  public void write(List<Change> changes) {
    open().write(changes);
    frozen = null;
  }

  @Override
  public Snapshot snapshot() {
    var _ = open();
    View view = new View();
    Simulator.SimulatedThread reader = Simulator.caller();
    if (reader != null) {
      reader.mayStall();
    }
    return view;
  }

  @Override
  public void flush() {
    disk.flushed = frozen();
  }

  @Override
  public void flushInPause() {
    if (Scheduler.current().random().nextInt(CALLS_PER_FLUSH) == 0) {
      flush();
    }
  }

  @Override
  public void tidyWithin(long freeBytes) {}

  @Override
  public void dropRemovedData(long freeBytes) {}

  @Override
  public long liveBytesWithoutInline() {
    return 0;
  }

  @Override
  public long unwrittenBytes() {
    return 0;
  }

  @Override
  public void checkpoint(Path folder) {
    verify(() -> false);
    flush();
    checkpoints.put(folder, frozen());
  }

  @Override
  public void load(Path checkpoint) {
    disk.install(Objects.requireNonNull(checkpoints.get(checkpoint)));
    live = disk.flushed.copy();
    frozen = null;
  }

  @Override
  public void onDamage(Function<MetadataDamage, FsException> listener) {
    onDamage = listener;
  }

  @Override
  public void verify(BooleanSupplier isCancelled) {
    Stream.of(Table.values()).forEach(this::requireReadable);
  }

  @Override
  public void verifyCheckpoint(Path checkpoint, BooleanSupplier isCancelled) {
    // A damaged store writes none.
  }

  @Override
  public void close() {
    flush();
    isClosed = true;
  }
}
