package io.distfs.benchmark.apply;

import io.distfs.rules.query.NamespaceReader;
import io.distfs.rules.query.Space;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.SnapshotTable;
import io.distfs.server.store.RocksDbMetaStore;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongFunction;

/**
 * The metadata of a filesystem in long use, made by the real rules. Nine tenths of the files come
 * first. Snapshots of the root directory follow, and between them the other files are created, and
 * one file in 40 is overwritten and another removed. Confined to one thread.
 */
public final class AgedFiles {
  private static final int FILES_PER_DIRECTORY = 100;
  private static final int DIRECTORIES_PER_PARENT = 1000;
  private static final int FILES_PER_REMOVAL = 40;
  private static final int REMOVALS_PER_DIRECTORY = 10;
  private static final int SEGMENTS_PER_COLLECTION = 1024;

  /** For so many snapshots that stay, one more is deleted again, which frees blocks. */
  private static final int SNAPSHOTS_PER_PURGE = 10;

  /** A file of 1 GiB; those of a directory fit into one grant. */
  private static final int BLOCKS_PER_FILE_MAX = 256;

  /** Leaves over half of a block of 4 KiB, as there would be once compaction has caught up. */
  private static final int OVERWRITE_OFFSET = 2500;

  private static final FileName PURGED = FileName.of("purged");

  private final SplittableRandom random = new SplittableRandom(1);
  private final List<InodeId> directories = new ArrayList<>();
  private final RocksDbMetaStore store;
  private final AppliedLog log;
  private final StoredFiles names;
  private final Size size;
  private final LongFunction<BlockInfo> blockWithId;
  private InodeId parent = InodeId.ROOT;
  private long created;
  private long removed;

  /**
   * What there is in the end.
   *
   * @param blocks about so many belong to live files; the snapshots hold a few more
   */
  public record Size(long files, long blocks, int snapshots) {
    public Size {
      if (files < 1 || blocks < 0 || blocks > files * BLOCKS_PER_FILE_MAX || snapshots < 0) {
        throw new IllegalArgumentException(
            "%d files, %d blocks and %d snapshots: want a file, and 0 to %d blocks for each"
                .formatted(files, blocks, snapshots, BLOCKS_PER_FILE_MAX));
      }
    }
  }

  /** In an empty store. */
  public AgedFiles(
      RocksDbMetaStore store, ClusterMap map, Size size, LongFunction<BlockInfo> blockWithId) {
    this.store = store;
    this.log = new AppliedLog(store, map, Level.HIGHEST);
    this.names = new StoredFiles(log);
    this.size = size;
    this.blockWithId = blockWithId;
  }

  /** Applies the whole history. Leaves no session, orphan or queued deletion. */
  public void generate() {
    log.system(new Mutation.CountUsage());
    long late = size.files() / 10;
    growTo(size.files() - late);
    int periods = Math.max(1, size.snapshots());
    for (int period = 1; period <= periods; period++) {
      if (period <= size.snapshots()) {
        takeSnapshot(FileName.of("aged-" + period));
      }
      long files = size.files() - late + late * period / periods;
      growTo(files);
      boolean purges = period % SNAPSHOTS_PER_PURGE == 0;
      if (purges) {
        takeSnapshot(PURGED);
      }
      while (removed < size.files() / FILES_PER_REMOVAL * period / periods) {
        change(directories.get(random.nextInt(directories.size())));
      }
      if (purges) {
        log.apply(List.of(new Mutation.DeleteSnapshot(InodeId.ROOT, PURGED)));
      }
      free();
    }
    growTo(size.files());
    log.apply(List.of(new Mutation.CloseSession()));
  }

  private void takeSnapshot(FileName name) {
    log.apply(List.of(new Mutation.TakeSnapshot(InodeId.ROOT, name)));
  }

  private void growTo(long files) {
    while (created - removed < files) {
      addDirectory(Math.min(FILES_PER_DIRECTORY, files - created + removed));
    }
  }

  private void addDirectory(long files) {
    List<Mutation> batch = new ArrayList<>();
    if (directories.size() % DIRECTORIES_PER_PARENT == 0) {
      parent = log.inode();
      batch.add(names.create(InodeId.ROOT, parent, FileType.DIRECTORY));
    }
    InodeId directory = log.inode();
    directories.add(directory);
    batch.add(names.create(parent, directory, FileType.DIRECTORY));
    long block = log.blocks(blocksBefore(created + files) - blocksBefore(created));
    for (int i = 0; i < files; i++, created++) {
      InodeId file = log.inode();
      batch.add(names.create(directory, file, FileType.REGULAR));
      long count = blocksBefore(created + 1) - blocksBefore(created);
      if (count > 0) {
        batch.add(write(file, 0, block, count));
        block += count;
      }
    }
    log.writeBehind(batch);
  }

  private long blocksBefore(long file) {
    return file * size.blocks() / size.files();
  }

  /** The extents lie as far apart as those of full blocks, so that compaction leaves them alone. */
  private Mutation write(InodeId file, long offset, long firstBlock, long count) {
    List<Segment> extents = new ArrayList<>();
    List<BlockInfo> blocks = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      BlockInfo block = blockWithId.apply(firstBlock + i);
      blocks.add(block);
      extents.add(
          new Extent(offset + i * Extent.BLOCK_BYTES_MAX, block.length(), block.block(), 0));
    }
    return new Mutation.WriteData(file, extents, blocks, names.time());
  }

  private void change(InodeId directory) {
    List<DirectoryEntry> entries = entries(directory);
    Collections.shuffle(entries, random);
    List<Mutation> batch = new ArrayList<>();
    long block = log.blocks(REMOVALS_PER_DIRECTORY);
    for (int i = 0; i < REMOVALS_PER_DIRECTORY && entries.size() >= 2; i++, removed++) {
      batch.add(new Mutation.Unlink(directory, entries.removeLast().name(), Credentials.ROOT));
      if (size.blocks() > 0) {
        batch.add(write(entries.removeLast().inode(), OVERWRITE_OFFSET, block + i, 1));
      }
    }
    log.writeBehind(batch);
  }

  private List<DirectoryEntry> entries(InodeId directory) {
    Query all = new Query.ReadDirectory(directory, 0, FILES_PER_DIRECTORY, false);
    Answer listing = new NamespaceReader(store).answer(all, new Space(0, 0));
    return new ArrayList<>(((Answer.Listing) listing).entries());
  }

  /** Does the leader's background work. */
  private void free() {
    StateFacts facts = new StateFacts(store);
    log.apply(List.of(new Mutation.ReportHeld(facts.orphanSequence(), List.of())));
    Mutation collect = new Mutation.CollectOrphans(SEGMENTS_PER_COLLECTION);
    boolean hasMore = true;
    while (hasMore) {
      hasMore = ((Result.Collected) log.system(collect)).more();
    }
    while (SnapshotTable.firstDeleted(store) > 0) {
      log.system(new Mutation.PurgeSnapshots());
    }
    for (ServerInfo server : facts.clusterMap().servers()) {
      while (!facts.reclaims(server.id(), 0, 1).isEmpty()) {
        log.system(new Mutation.ReclaimDone(server.id(), facts.newestReclaim(server.id())));
      }
    }
  }
}
