package io.distfs.server.store;

import io.distfs.rules.row.Table;
import io.distfs.shared.sizing.DiskKind;
import io.distfs.shared.sizing.Hardware;
import io.distfs.shared.sizing.Sizes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WriteBufferManager;

/**
 * How RocksDB is set up for the state, and the memory all its tables share. Immutable; closed after
 * the last database that was opened with it.
 *
 * <ul>
 *   <li>The Raft log is the write-ahead log, so RocksDB's own is off; an atomic flush keeps the
 *       tables together at one point of the log.
 *   <li>One cache holds data, index and filter blocks. Index and filters are partitioned: an
 *       unpartitioned filter larger than a cache shard is read again for every lookup.
 *   <li>Keys that begin with an inode id have it as their prefix, so that a walk over one inode
 *       skips files that hold nothing of it.
 * </ul>
 */
final class RocksTuning implements AutoCloseable {
  /** Length of the inode id keys begin with. */
  static final int PREFIX_BYTES = 8;

  private static final int BLOOM_BITS_PER_KEY = 10;
  private static final long DATA_BLOCK_BYTES = 8 << 10;
  private static final long INDEX_PARTITION_BYTES = 4 << 10;
  private static final int FORMAT_VERSION = 5;

  /** Inline data from here on goes into blob files, which compactions do not rewrite. */
  private static final long BLOB_BYTES_MIN = 512;

  /** Removed data is dropped file by file, and where little is free only small ones fit. */
  private static final long BLOB_FILE_BYTES = 32 << 20;

  /**
   * Memtables grow by so much at a time: there is one per table, and what they have taken and not
   * used counts against the shared limit.
   */
  private static final long ARENA_BLOCK_BYTES = 64 << 10;

  private static final int MEMTABLES_MAX = 3;
  private static final long INFO_LOG_BYTES_MAX = 4 << 20;
  private static final int INFO_LOGS_MAX = 3;
  private static final long MANIFEST_BYTES_MAX = 16 << 20;

  /** A file is compacted if half of so many consecutive keys are tombstones: 0.5 ms of a scan. */
  private static final long TOMBSTONE_WINDOW = 16_384;

  static {
    RocksDB.loadLibrary();
  }

  private final long memtableBytes;
  private final Cache cache;
  private final WriteBufferManager memtables;
  private final BloomFilter filter = new BloomFilter(BLOOM_BITS_PER_KEY, false);
  private final DBOptions database;
  private final Map<Table, ColumnFamilyOptions> tables = new EnumMap<>(Table.class);

  RocksTuning(StoreSettings settings, long diskBytes, DiskKind disk) {
    Sizes sizes = Hardware.sizes();
    memtableBytes = settings.memtableBytesOn(diskBytes);
    // Memtables are charged to the cache, and would else leave it nothing.
    cache =
        new LRUCache(
            settings.cacheBytes() + memtableBytes,
            Integer.numberOfTrailingZeros(sizes.metadataCacheShards(settings.cacheBytes())));
    memtables = new WriteBufferManager(memtableBytes, cache, false);
    database =
        new DBOptions()
            .setCreateIfMissing(true)
            .setCreateMissingColumnFamilies(true)
            .setAtomicFlush(true)
            .setWriteBufferManager(memtables)
            .setMaxBackgroundJobs(sizes.metadataJobs(disk))
            .setMaxOpenFiles(Sizes.metadataOpenFiles(Hardware.descriptorsMax()))
            // It would take 70 MiB for each new table: all there is on a nearly full disk.
            .setAllowFAllocate(false)
            .setBytesPerSync(1 << 20)
            .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
            .setMaxLogFileSize(INFO_LOG_BYTES_MAX)
            .setKeepLogFileNum(INFO_LOGS_MAX)
            .setStatsDumpPeriodSec(0)
            .setStatsPersistPeriodSec(0)
            .setMaxManifestFileSize(MANIFEST_BYTES_MAX);

    for (Table table : Table.values()) {
      tables.put(table, options(table));
    }
  }

  long memtableBytes() {
    return memtableBytes;
  }

  DBOptions database() {
    return database;
  }

  /** RocksDB insists on its "default" column family, first; these tables follow in order. */
  List<ColumnFamilyDescriptor> columnFamilies(List<Table> opened) {
    List<ColumnFamilyDescriptor> families = new ArrayList<>();
    families.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, tables.get(Table.META)));
    opened.forEach(table -> families.add(columnFamily(table)));
    return families;
  }

  ColumnFamilyDescriptor columnFamily(Table table) {
    return new ColumnFamilyDescriptor(name(table), tables.get(table));
  }

  static byte[] name(Table table) {
    return ("t" + table.number()).getBytes(StandardCharsets.US_ASCII);
  }

  /** Whether the table's keys begin with an inode id and have more behind it. */
  static boolean hasPrefix(Table table) {
    return switch (table) {
      case DENTRY, COOKIE, EXTENT, INLINE, XATTR, RESERVED, HISTORY, LINK -> true;
      case SETTINGS, SNAPSHOT, PIN, DEDUP, ALIAS, USAGE, TRASH, STORE, REFERENCE, AUDIT -> false;
      case META, INODE, BLOCK, SESSION, OUTCOME, ORPHAN, RECLAIM, LOCK, LOCK_COUNT -> false;
    };
  }

  private ColumnFamilyOptions options(Table table) {
    boolean hasBlobs = table == Table.INLINE || table == Table.HISTORY;
    // Compacting a table with blobs rewrites them, for which the disk may have no space.
    ColumnFamilyOptions options =
        (hasBlobs ? new ColumnFamilyOptions() : compactingOnDeletion())
            .setTableFormatConfig(blocks())
            .setWriteBufferSize(memtableBytes)
            .setMaxWriteBufferNumber(MEMTABLES_MAX)
            .setArenaBlockSize(ARENA_BLOCK_BYTES)
            .setCompressionType(CompressionType.LZ4_COMPRESSION)
            .setLevelCompactionDynamicLevelBytes(true);
    if (hasPrefix(table)) {
      options.useFixedLengthPrefixExtractor(PREFIX_BYTES);
    }
    if (hasBlobs) {
      options
          .setEnableBlobFiles(true)
          .setMinBlobSize(BLOB_BYTES_MIN)
          .setBlobFileSize(BLOB_FILE_BYTES)
          .setBlobCompressionType(CompressionType.LZ4_COMPRESSION)
          .setEnableBlobGarbageCollection(true);
    }
    return options;
  }

  /** Scans step over tombstones until a compaction. In Java only {@link Options} has the setter. */
  private static ColumnFamilyOptions compactingOnDeletion() {
    try (Options options = new Options();
        var collector =
            TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                TOMBSTONE_WINDOW, TOMBSTONE_WINDOW / 2, 0)) {
      options.setTablePropertiesCollectorFactory(List.of(collector));
      return new ColumnFamilyOptions(options);
    }
  }

  private BlockBasedTableConfig blocks() {
    return new BlockBasedTableConfig()
        .setBlockCache(cache)
        .setBlockSize(DATA_BLOCK_BYTES)
        .setMetadataBlockSize(INDEX_PARTITION_BYTES)
        .setIndexType(IndexType.kTwoLevelIndexSearch)
        .setPartitionFilters(true)
        .setFilterPolicy(filter)
        .setCacheIndexAndFilterBlocks(true)
        .setCacheIndexAndFilterBlocksWithHighPriority(true)
        .setPinTopLevelIndexAndFilter(true)
        .setFormatVersion(FORMAT_VERSION);
  }

  @Override
  public void close() {
    tables.values().forEach(ColumnFamilyOptions::close);
    database.close();
    filter.close();
    memtables.close();
    cache.close();
  }
}
