package io.distfs.server.offload;

import io.distfs.rules.query.StoredExtents;
import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.StorageTable;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.ScrubReport;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.runtime.Scheduler;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One comparison of a store with the block table. The listing only raises suspicions: damage is
 * confirmed by reading, and a leak by {@link StoreTable#isLeaked}. One thread runs it; any reads
 * its progress.
 */
final class StoreScrub {
  private static final Logger LOG = LoggerFactory.getLogger(StoreScrub.class);

  private final StoreContext context;
  private final StorageClass.InStore store;
  private final boolean reads;
  private final AtomicLong objects = new AtomicLong();
  private final AtomicLong deleted = new AtomicLong();
  private final AtomicLong unknown = new AtomicLong();
  private final AtomicLong damaged = new AtomicLong();
  private final AtomicLong bytesLeft = new AtomicLong();
  private final AtomicLong relinked = new AtomicLong();
  private final Set<BlockId> lost = ConcurrentHashMap.newKeySet();

  /** With {@code reads} every frame is authenticated. */
  StoreScrub(StoreContext context, StorageClass.InStore store, boolean reads) {
    this.context = context;
    this.store = store;
    this.reads = reads;
  }

  JobProgress progress() {
    return JobProgress.running(
            "%d objects checked, %d damaged, %d deleted%s"
                .formatted(
                    objects.get(),
                    damaged.get(),
                    deleted.get(),
                    relinked.get() == 0 ? "" : ", " + relinked + " linked to their files again"),
            Math.max(0, bytesLeft.get()))
        .with("objects", objects.get())
        .with("objectsDeleted", deleted.get())
        .with("damaged", damaged.get());
  }

  /**
   * On command, no deletion waits for its grace period or needs a progress record. A cluster that
   * is behind only looks for damage.
   */
  JobProgress runNow() {
    String behind =
        context
            .fences()
            .call(
                store,
                fence -> {
                  BucketProgress _ = fence.check();
                  return Objects.requireNonNullElse(fence.cause(), "");
                });
    if (!behind.isEmpty()) {
      compare(_ -> {});
      return verdict(JobProgress.State.FAILED, "; " + behind);
    }
    if (context.fences().of(store).fence.isReadOnly()) {
      compare(_ -> {});
      return verdict(JobProgress.State.DONE, "");
    }
    AtomicReference<String> undeleted = new AtomicReference<>("");
    try {
      deleted.addAndGet(context.deleteQueued(store, Long.MAX_VALUE));
    } catch (FsException e) { // an outage also ends the comparison
      context.cluster().requireActive();
      undeleted.set(e.detail());
    }

    compare(
        leaks -> {
          Map<ObjectId, FsException> failed = context.delete(store, leaks, "leaked");
          failed.values().forEach(failure -> undeleted.set(failure.detail()));
          deleted.addAndGet(leaks.size() - failed.size());
        });
    if (!undeleted.toString().isEmpty()) {
      return verdict(JobProgress.State.FAILED, "; " + undeleted);
    }
    context.fences().run(store, fence -> fence.noteScrub(true));
    try {
      context.fences().record(store);
      return verdict(JobProgress.State.DONE, "");
    } catch (FsException e) { // a read-only or full bucket can be scrubbed all the same
      context.cluster().requireActive();
      return verdict(JobProgress.State.DONE, "; the scrub is not recorded: " + e.detail());
    }
  }

  private JobProgress verdict(JobProgress.State undamaged, String remark) {
    JobProgress end = progress();
    return lost.isEmpty()
        ? end.as(undamaged, end.detail() + remark)
        : end.as(
                JobProgress.State.FAILED,
                end.detail()
                    + remark
                    + "; restore the objects or these files ('distfs verify' lists all)")
            .withLostFiles(
                context
                    .cluster()
                    .read(state -> new StoredExtents(state).pathsOf(lost, JobProgress.FILES_MAX)));
  }

  /** Deletes nothing. Leaks enter the quarantine if the bucket's record shows them to be leaks. */
  void runUnasked(LeakQuarantine quarantine) {
    boolean isComplete = context.fences().of(store).fence.lastScrub().isComplete();
    AtomicLong found = new AtomicLong();
    compare(
        leaks -> {
          found.addAndGet(leaks.size());
          if (isComplete) {
            quarantine.add(leaks, Scheduler.current().nanos());
          }
        });
    context.fences().run(store, fence -> fence.noteScrub(unknown.get() == 0));
    if (found.get() > 0 && isComplete) {
      LOG.info(
          "store {} has {} leaked objects; each is deleted {} h after it was first found",
          store.name(),
          found.get(),
          LeakQuarantine.GRACE.toHours());
    } else if (found.get() > 0) {
      LOG.warn(
          "store {} has {} objects that no file uses, but newer metadata may; if there is none, delete them with 'distfs stores scrub {}'",
          store.name(),
          found.get(),
          store.name());
    }
  }

  private void compare(Consumer<List<ObjectId>> onLeaks) {
    bytesLeft.set(
        context
            .cluster()
            .read(state -> new StorageTable(state).usage(List.of()))
            .of(store)
            .bytes());
    listing()
        .forEach(
            this::checkAll,
            listed -> {
              relink(listed);
              onLeaks.accept(leaksAmong(listed));
            });
    bytesLeft.set(0);
  }

  /** With the store's present settings, which may change during a scrub. */
  private StoreListing listing() {
    return new StoreListing(context, context.bucket(store));
  }

  /** After a recovery from older metadata, such an object may be all that is left of its block. */
  private void relink(Set<ObjectId> listed) {
    context.forEach(
        store,
        context.table(
            table -> listed.stream().filter(object -> table.canRelink(store, object)).toList()),
        object -> {
          BlockRow row =
              context
                  .cluster()
                  .facts(facts -> facts.rowsAfter(new BlockId(object.block().value() - 1), 1))
                  .stream()
                  .findAny()
                  .orElse(null);
          var at = new Location.Stored(store, object, false);
          if (row != null
              && row.block().equals(object.block())
              && listing().matches(row.info(), object)) {
            context.commit(new StoreChange.Relink(at, row.version()));
            relinked.incrementAndGet();
          }
        });
  }

  private List<ObjectId> leaksAmong(Set<ObjectId> listed) {
    return context.table(
        table -> {
          unknown.addAndGet(
              listed.stream().filter(object -> table.isUnknown(store, object)).count());
          return listed.stream().filter(object -> table.isLeaked(store, object)).toList();
        });
  }

  private void checkAll(List<StoreListing.Row> rows) {
    Predicate<StoreListing.Row> isRead = row -> reads || row.at().isBad() || !row.isListed();
    rows.stream().filter(isRead.negate()).forEach(row -> count(row.block()));
    context.forEach(
        store,
        rows.stream().filter(isRead).toList(),
        row -> {
          if (reads || row.at().isBad() || !listing().isPresent(row)) {
            check(row);
          } else {
            count(row.block());
          }
        });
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
