package io.distfs.server.store;

import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One open database of the state, counted by its users: a read in a closed RocksDB is a
 * segmentation fault of the whole process, so the last user closes it, however long ago it was
 * replaced. Thread-safe.
 */
final class Generation {
  private static final Logger LOG = LoggerFactory.getLogger(Generation.class);
  private static final long CLOSE_SECONDS_MAX = 10;

  private final Path folder;
  private final RocksDB database;
  private final List<ColumnFamilyHandle> handles;
  private final RocksTuning tuning;
  private final RocksErrors errors;
  private final Map<Table, Family> families = new ConcurrentHashMap<>();

  /** A flush that missed a new table would persist the applied index without that table's rows. */
  private final ReentrantLock creation = new ReentrantLock();

  private final AtomicInteger users = new AtomicInteger(1);
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile boolean replaced;

  /** The part of the blob files that compactions copy. */
  private volatile double collected = BlobCollection.SHARE_MAX;

  private record Family(ColumnFamilyHandle handle, int id) {
    Family(ColumnFamilyHandle handle) {
      this(handle, handle.getID());
    }
  }

  private Generation(Path folder, RocksTuning tuning, RocksErrors errors, boolean isReadOnly)
      throws RocksDBException {
    this.errors = errors;
    this.folder = folder;
    this.tuning = tuning;
    this.handles = new CopyOnWriteArrayList<>();
    List<Table> tables = tablesIn(folder, !isReadOnly);
    List<ColumnFamilyDescriptor> wanted = tuning.columnFamilies(tables);
    this.database =
        isReadOnly
            ? RocksDB.openReadOnly(tuning.database(), folder.toString(), wanted, handles)
            : RocksDB.open(tuning.database(), folder.toString(), wanted, handles);
    int position = 1; // after RocksDB's own "default"
    for (Table table : tables) {
      families.put(table, new Family(handles.get(position++)));
    }
  }

  private static List<Table> tablesIn(Path folder, boolean createsMissing) throws RocksDBException {
    try (Options options = new Options()) {
      List<byte[]> names =
          Files.exists(folder.resolve("CURRENT"))
              ? RocksDB.listColumnFamilies(options, folder.toString())
              : List.of();
      Predicate<Table> exists =
          table -> names.stream().anyMatch(name -> Arrays.equals(name, RocksTuning.name(table)));
      return Stream.of(Table.values())
          .filter(table -> (createsMissing && !table.isCreatedOnDemand()) || exists.test(table))
          .toList();
    }
  }

  /** Opens the database in a folder, making it if there is none. The caller is its first user. */
  static Generation open(Path folder, RocksTuning tuning, RocksErrors errors) {
    try {
      return new Generation(folder, tuning, errors, false);
    } catch (RocksDBException e) {
      throw errors.mapped("opening the state in " + folder, e);
    }
  }

  /** Opens a checkpoint without changing it. Its damage is not reported as the store's. */
  static Generation openCheckpoint(Path folder, RocksTuning tuning) {
    RocksErrors errors = new RocksErrors();
    try {
      return new Generation(folder, tuning, errors, true);
    } catch (RocksDBException e) {
      throw errors.mapped("opening the checkpoint " + folder, e);
    }
  }

  FsException failure(String doing, RocksDBException error) {
    return errors.mapped(doing, error);
  }

  Path folder() {
    return folder;
  }

  RocksDB database() {
    return database;
  }

  boolean has(Table table) {
    return families.containsKey(table);
  }

  /** For reading. The default column family, which stays empty, stands in for a missing one. */
  ColumnFamilyHandle readHandle(Table table) {
    Family family = families.get(table);
    return family == null ? handles.getFirst() : family.handle();
  }

  /** A table's column family, which is created if need be. */
  ColumnFamilyHandle handle(Table table) {
    return families.computeIfAbsent(table, this::create).handle();
  }

  /** RocksDB's number of {@link #handle}. */
  int columnFamily(Table table) {
    return families.computeIfAbsent(table, this::create).id();
  }

  private Family create(Table table) {
    creation.lock();
    try {
      ColumnFamilyHandle handle = database.createColumnFamily(tuning.columnFamily(table));
      handles.add(handle);
      return new Family(handle);
    } catch (RocksDBException e) {
      throw failure("creating table " + table + " in " + folder, e);
    } finally {
      creation.unlock();
    }
  }

  /** One user more, unless the last one has gone already. */
  boolean tryAcquire() {
    int seen = users.get();
    while (seen > 0) {
      if (users.compareAndSet(seen, seen + 1)) {
        return true;
      }
      seen = users.get();
    }
    return false;
  }

  /** One user less; the last one closes the database. */
  void release() {
    int left = users.decrementAndGet();
    if (left < 0) {
      throw new IllegalStateException("state in " + folder + " released more often than acquired");
    }
    if (left == 0) {
      handles.forEach(ColumnFamilyHandle::close);
      database.close();
      if (replaced) {
        deleteFolder();
      }
      closed.countDown();
    }
  }

  /** As {@link #release} by the store, when another generation has taken its place. */
  void retire() {
    replaced = true;
    release();
  }

  /** Writes everything in memory to disk, all tables together. */
  void flush() {
    creation.lock();
    try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
      database.flush(options, handles);
    } catch (RocksDBException e) {
      throw failure("flushing the state in " + folder, e);
    } finally {
      creation.unlock();
    }
  }

  /** Has compactions write at most about so many bytes of small files' data anew. */
  void limitCollection(long bytesMax) {
    try {
      double share = BlobCollection.share(folder, bytesMax);
      if (share != collected) {
        database.setOptions(
            handle(Table.INLINE),
            MutableColumnFamilyOptions.builder().setBlobGarbageCollectionAgeCutoff(share).build());
        collected = share;
      }
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "looking at the state in " + folder + ": " + e, e);
    } catch (RocksDBException e) {
      throw failure("limiting compactions in " + folder, e);
    }
  }

  /** Waits until the last user is gone; EBUSY after some seconds. */
  void awaitClosed() {
    try {
      if (!closed.await(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
        throw new FsException(
            Errno.EBUSY, "the state in " + folder + " still has " + users.get() + " readers");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FsException(Errno.EINTR, "interrupted while the state was closing", e);
    }
  }

  private void deleteFolder() {
    try {
      DirectoryTree.delete(folder);
    } catch (IOException e) {
      LOG.warn("could not delete the replaced state in {}; the next start will", folder, e);
    }
  }
}
