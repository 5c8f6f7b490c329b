package io.distfs.server.store;

import io.distfs.rules.row.Table;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DurableFile;
import io.distfs.shared.sizing.Hardware;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The replicated state in RocksDB. One thread writes and loads; any thread reads, or makes a
 * checkpoint, which the atomic flush keeps whole.
 *
 * <p>Nothing written here is durable until {@link #flush} or a checkpoint: the Raft log is the
 * write-ahead log. After a crash the state is that of some earlier applied entry, whole, and the
 * log is replayed from there.
 *
 * <p>Memory outside the heap: the cache, the memtables (twice while a flush runs), and about 16 MiB
 * of RocksDB's own for open files and compactions.
 */
public final class RocksDbMetaStore implements DurableMetaStore {
  /** A third of what is free for data that is written anew, one for keys, one for the log. */
  private static final int TIDYING_SHARE = 3;

  private final StateFolders folders;
  private final RocksTuning tuning;
  private final RocksErrors errors = new RocksErrors();
  private final FlushPace pace;
  private final WriteOptions writing = new WriteOptions().setDisableWAL(true);
  private volatile Generation current;
  private volatile boolean closed;

  private RocksDbMetaStore(StateFolders folders, RocksTuning tuning) throws IOException {
    this.folders = folders;
    this.tuning = tuning;
    this.pace = new FlushPace(tuning.memtableBytes());
    this.current = Generation.open(folders.current(), tuning, errors);
  }

  /**
   * Opens the state in a folder, or begins an empty one there.
   *
   * @throws FsException EIO, ENOSPC; EPROTO for a format this program does not know
   */
  public static RocksDbMetaStore open(Path folder, StoreSettings settings) {
    StateFolders folders = new StateFolders(folder);
    RocksTuning tuning = new RocksTuning(settings, diskBytes(folder), Hardware.diskOf(folder));
    try {
      return new RocksDbMetaStore(folders, tuning);
    } catch (IOException e) {
      tuning.close();
      throw new FsException(Errno.EIO, "opening the state in " + folder + ": " + e, e);
    } catch (FsException e) {
      tuning.close();
      throw e;
    }
  }

  private static long diskBytes(Path folder) {
    try {
      return Files.getFileStore(Files.createDirectories(folder)).getTotalSpace();
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "opening the state in " + folder + ": " + e, e);
    }
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    BackgroundReads.countLookup();
    Generation generation = acquire();
    try {
      return generation.database().get(generation.readHandle(table), key);
    } catch (RocksDBException e) {
      throw generation.failure("reading the state in " + generation.folder(), e);
    } finally {
      generation.release();
    }
  }

  @Override
  public Cursor scan(Table table, byte[] from, byte[] to) {
    return new RocksCursor(acquire(), null, table, new RocksCursor.Range(from, to));
  }

  @Override
  public void write(List<Change> changes) {
    Generation generation = acquire();
    try (WriteBatch batch =
        new WriteBatch(
            SerializedBatch.of(effective(changes, generation), generation::columnFamily))) {
      generation.database().write(writing, batch);
    } catch (RocksDBException e) {
      throw generation.failure("writing the state in " + generation.folder(), e);
    } finally {
      generation.release();
    }
  }

  /** Without deletions from tables that have no row yet, which would create those. */
  private static List<Change> effective(List<Change> changes, Generation generation) {
    Set<Table> written = EnumSet.noneOf(Table.class);
    List<Change> effective = new ArrayList<>(changes.size());
    for (Change change : changes) {
      if (change.value() != null) {
        written.add(change.table());
      }
      if (written.contains(change.table()) || generation.has(change.table())) {
        effective.add(change);
      }
    }
    return effective;
  }

  @Override
  public Snapshot snapshot() {
    return new RocksSnapshot(acquire());
  }

  @Override
  public void flush() {
    Generation generation = acquire();
    try {
      generation.flush();
    } finally {
      generation.release();
    }
  }

  @Override
  public void flushInPause() {
    if (pace.isDue(unwrittenBytes())) {
      flush();
    }
  }

  @Override
  public void tidyWithin(long freeBytes) {
    Generation generation = acquire();
    try {
      generation.limitCollection(freeBytes / TIDYING_SHARE);
    } finally {
      generation.release();
    }
  }

  @Override
  public void dropRemovedData(long freeBytes) {
    Generation generation = acquire();
    try {
      generation.limitCollection(freeBytes / TIDYING_SHARE);
      ColumnFamilyHandle inline = generation.handle(Table.INLINE);
      long keys = generation.database().getLongProperty(inline, "rocksdb.live-sst-files-size");
      if (keys <= freeBytes / TIDYING_SHARE) {
        generation.database().compactRange(inline);
      }
    } catch (RocksDBException e) {
      throw generation.failure("dropping removed data in " + generation.folder(), e);
    } finally {
      generation.release();
    }
  }

  @Override
  public long liveBytesWithoutInline() {
    Generation generation = acquire();
    try {
      long bytes = 0;
      for (Table table : Table.values()) {
        if (table != Table.INLINE && generation.has(table)) {
          // The estimate includes the table's live blobs.
          bytes +=
              generation
                  .database()
                  .getLongProperty(generation.handle(table), "rocksdb.estimate-live-data-size");
        }
      }
      return bytes;
    } catch (RocksDBException e) {
      throw generation.failure("measuring the state in " + generation.folder(), e);
    } finally {
      generation.release();
    }
  }

  @Override
  public long unwrittenBytes() {
    Generation generation = acquire();
    try {
      return generation.database().getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables");
    } catch (RocksDBException e) {
      throw generation.failure("measuring the state in " + generation.folder(), e);
    } finally {
      generation.release();
    }
  }

  long cachedBytes() throws RocksDBException {
    return current.database().getLongProperty("rocksdb.block-cache-usage");
  }

  @Override
  public void checkpoint(Path folder) throws IOException {
    Generation generation = acquire();
    // RocksDB wants to make the folder itself, and on the same filesystem as the state to link.
    Path fresh = folder.resolve("checkpoint.new");
    try (Checkpoint checkpoint = Checkpoint.create(generation.database())) {
      generation.flush();
      checkpoint.createCheckpoint(fresh.toString());
    } catch (RocksDBException e) {
      throw generation.failure("checkpoint of the state into " + folder, e);
    } finally {
      generation.release();
    }
    for (Path file : StateFolders.list(fresh)) {
      Files.move(file, folder.resolve(file.getFileName().toString()));
    }
    Files.delete(fresh);
    DurableFile.force(folder);
  }

  @Override
  public void load(Path checkpoint) throws IOException {
    Generation old = current;
    Path folder = folders.next();
    StateFolders.adopt(checkpoint, folder);
    Generation loaded = Generation.open(folder, tuning, errors);
    folders.commit(folder); // the commit: a restart finds the loaded state
    current = loaded;
    old.retire();
  }

  @Override
  public void onDamage(Function<MetadataDamage, FsException> listener) {
    errors.onDamage(listener);
  }

  @Override
  public void verify(BooleanSupplier isCancelled) {
    Generation generation = acquire();
    try {
      ChecksumScan.run(generation, isCancelled);
    } finally {
      generation.release();
    }
  }

  @Override
  public void verifyCheckpoint(Path checkpoint, BooleanSupplier isCancelled) {
    Checkpoints.verify(checkpoint, isCancelled);
  }

  /** Flushes and closes, waiting some seconds for readers. */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    Generation last = current;
    try {
      last.flush();
    } finally { // a damaged database cannot flush, and would keep its lock and memory
      last.release();
      last.awaitClosed();
      writing.close();
      tuning.close();
    }
  }

  private Generation acquire() {
    while (!closed) {
      Generation generation = current;
      if (generation.tryAcquire()) {
        return generation;
      }
    }
    throw new FsException(Errno.EHOSTDOWN, "the state store is closed");
  }
}
