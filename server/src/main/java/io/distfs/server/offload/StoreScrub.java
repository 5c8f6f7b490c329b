package io.distfs.server.offload;

import io.distfs.server.metadata.MetadataState;
import io.distfs.server.namespace.BlockRow;
import io.distfs.server.namespace.StorageTable;
import io.distfs.server.namespace.StoredExtents;
import io.distfs.server.object.ObjectStore;
import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.ScrubReport;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.ObjectLayout;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One comparison of a store with the block table. Both sort by block, so they are merged a page at
 * a time. The listing only raises suspicions: damage is confirmed by reading, and a leak by {@link
 * StoreTable#isLeaked}. One thread runs it; any reads its progress.
 */
final class StoreScrub {
  private static final int ROWS_PER_PAGE = 1024;

  private final StoreContext context;
  private final StorageClass.InStore store;
  private final boolean reads;
  private final AtomicLong objects = new AtomicLong();
  private final AtomicLong deleted = new AtomicLong();
  private final AtomicLong damaged = new AtomicLong();
  private final AtomicLong bytesLeft = new AtomicLong();
  private final Set<BlockId> lost = ConcurrentHashMap.newKeySet();

  /** With {@code reads} every frame is authenticated. */
  StoreScrub(StoreContext context, StorageClass.InStore store, boolean reads) {
    this.context = context;
    this.store = store;
    this.reads = reads;
  }

  JobProgress progress() {
    return JobProgress.running(
            "%d objects checked, %d damaged, %d deleted"
                .formatted(objects.get(), damaged.get(), deleted.get()),
            Math.max(0, bytesLeft.get()))
        .with("objects", objects.get())
        .with("objectsDeleted", deleted.get())
        .with("damaged", damaged.get());
  }

  /** On command, queued deletions do not wait for their hour. */
  JobProgress runNow() {
    deleted.addAndGet(context.deleteQueued(store, Long.MAX_VALUE));
    run();
    JobProgress end = progress();
    return lost.isEmpty()
        ? end.as(JobProgress.State.DONE, end.detail())
        : end.as(
                JobProgress.State.FAILED,
                end.detail() + "; restore the objects or these files ('distfs verify' lists all)")
            .withLostFiles(
                context
                    .cluster()
                    .read(state -> new StoredExtents(state).pathsOf(lost, JobProgress.FILES_MAX)));
  }

  void run() {
    bytesLeft.set(
        context
            .cluster()
            .read(state -> new StorageTable(state).usage(List.of()))
            .of(store)
            .bytes());
    MetadataState state = context.cluster().state();
    state.formerClusters().forEach(this::compare);
    compare(state.clusterMap().cluster());
    bytesLeft.set(0);
    context.commit(new StoreChange.Scrubbed(store));
  }

  private void compare(ClusterId writer) {
    long done = 0;
    String token = null;
    do {
      Bucket bucket = context.bucket(store);
      ObjectStore.Page page = bucket.list(ObjectId.directory(writer), token);
      token = page.next();
      Map<ObjectId, Long> sizes = new LinkedHashMap<>();
      for (ObjectStore.Entry entry : page.entries()) {
        Optional.ofNullable(ObjectId.parse(writer, entry.key()))
            .ifPresent(object -> sizes.put(object, entry.bytes()));
      }
      long upTo =
          token == null
              ? Long.MAX_VALUE
              : sizes.keySet().stream()
                  .mapToLong(object -> object.block().value())
                  .reduce(done, Math::max);
      while (done < upTo) {
        done = checkRows(writer, done, upTo, sizes);
      }
      List<ObjectId> leaked =
          context.table(
              table ->
                  sizes.keySet().stream().filter(object -> table.isLeaked(store, object)).toList());
      context.forEach(store, leaked, object -> bucket.delete(object.name()));
      deleted.addAndGet(leaked.size());
    } while (token != null);
  }

  /** Checks one page of rows, and returns the block ID up to which all are done. */
  private long checkRows(ClusterId writer, long after, long upTo, Map<ObjectId, Long> sizes) {
    context.cluster().requireActive();
    List<BlockRow> rows =
        context.cluster().facts(facts -> facts.rowsAfter(new BlockId(after), ROWS_PER_PAGE));
    List<Runnable> readings = new ArrayList<>();
    for (BlockRow row : rows) {
      if (row.block().value() <= upTo
          && row.info().location() instanceof Location.Stored at
          && at.store().equals(store)
          && at.object().cluster().equals(writer)) {
        if (reads
            || at.isBad()
            || sizes.getOrDefault(at.object(), 0L)
                != ObjectLayout.sealedBytes(row.info().length())) {
          readings.add(() -> read(row.info(), at));
        } else {
          count(row.info());
        }
      }
    }
    context.forEach(store, readings, Runnable::run);
    return rows.size() < ROWS_PER_PAGE ? upTo : Math.min(upTo, rows.getLast().block().value());
  }

  private void read(BlockInfo block, Location.Stored at) {
    boolean isBad = !isIntact(block, at) && context.table(table -> table.isReferenced(at.object()));
    if (isBad != at.isBad()) {
      context.commit(new StoreChange.Mark(at.marked(isBad)));
    }
    if (isBad && damaged.incrementAndGet() <= ScrubReport.LOST_MAX) {
      lost.add(block.block());
    }
    count(block);
  }

  private boolean isIntact(BlockInfo block, Location.Stored at) {
    ClusterKey key = context.table(table -> Objects.requireNonNull(table.key()));
    try {
      return new Crc32c()
              .ofBlock(
                  context
                      .bucket(store)
                      .read(key, at.object().name(), block.length(), 0, block.length()))
          == block.checksum();
    } catch (FsException e) {
      if (e.errno() != Errno.EIO) {
        throw e;
      }
      return false;
    }
  }

  private void count(BlockInfo block) {
    objects.incrementAndGet();
    bytesLeft.addAndGet(-block.length());
  }
}
