package io.distfs.server.offload;

import io.distfs.server.namespace.StorageTable;
import io.distfs.server.namespace.StoredExtents;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.ScrubReport;
import io.distfs.shared.message.StoreChange;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * One comparison of a store with the block table. The listing only raises suspicions: damage is
 * confirmed by reading, and a leak by {@link StoreTable#isLeaked}. One thread runs it; any reads
 * its progress.
 */
final class StoreScrub {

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
    listing().forEach(this::checkAll, this::deleteLeaks);
    bytesLeft.set(0);
    context.commit(new StoreChange.Scrubbed(store));
  }

  /** With the store's present settings, which may change during a scrub. */
  private StoreListing listing() {
    return new StoreListing(context, context.bucket(store));
  }

  private void deleteLeaks(Set<ObjectId> listed) {
    List<ObjectId> leaked =
        context.table(
            table -> listed.stream().filter(object -> table.isLeaked(store, object)).toList());
    context.forEach(store, leaked, object -> context.bucket(store).delete(object.name()));
    deleted.addAndGet(leaked.size());
  }

  private void checkAll(List<StoreListing.Row> rows) {
    Predicate<StoreListing.Row> isRead = row -> reads || row.at().isBad() || !row.isListed();
    rows.stream().filter(isRead.negate()).forEach(row -> count(row.block()));
    context.forEach(store, rows.stream().filter(isRead).toList(), this::check);
  }

  /** Reads one object, and records the finding in its row. */
  void check(StoreListing.Row row) {
    boolean isBad = listing().isDamaged(row);
    if (isBad != row.at().isBad()) {
      context.commit(new StoreChange.Mark(row.at().marked(isBad)));
    }
    if (isBad && damaged.incrementAndGet() <= ScrubReport.LOST_MAX) {
      lost.add(row.block().block());
    }
    count(row.block());
  }

  private void count(BlockInfo block) {
    objects.incrementAndGet();
    bytesLeft.addAndGet(-block.length());
  }
}
