package io.distfs.server.offload;

import io.distfs.rules.row.StorageTable;
import io.distfs.rules.row.StoreRecord;
import io.distfs.rules.row.StoreTable;
import io.distfs.server.leader.LeaderJob;
import io.distfs.server.maintenance.Job;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.ObjectLayout;
import io.distfs.shared.store.Store;
import io.distfs.shared.store.StoreRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Carries out {@code distfs stores} on the leader. Thread-safe.
 *
 * @param newKeys draws from a secure source
 */
public record StoreCommands(
    StoreContext context,
    StoreMonitor monitor,
    BackupCommands backups,
    Executor threads,
    Supplier<ClusterKey> newKeys) {
  /** Two frames, so that the probe can read a range that begins within the object. */
  private static final int PROBE_BYTES = ObjectLayout.FRAME_BYTES + 1;

  /** Starts the job of a request. */
  public Job start(StoreRequest request) {
    return switch (request) {
      case StoreRequest.Add(Store store) -> job(() -> add(store));
      case StoreRequest.Update update -> job(() -> update(update));
      case StoreRequest.Adopt(var store) -> job(() -> adopt(store));
      case StoreRequest.Resume(var store) -> job(() -> resume(store));
      case StoreRequest.Remove(var store) -> job(() -> remove(store));
      case StoreRequest.Schedule schedule -> job(() -> backups.schedule(schedule));
      case StoreRequest.ShowKey _ -> job(this::key);
      case StoreRequest.Scrub wanted -> {
        StoreScrub scrub = new StoreScrub(context, existing(wanted.store()).id(), wanted.reads());
        yield LeaderJob.start(
            threads,
            () -> backups.scrub(wanted.store(), wanted.reads(), scrub.runNow()),
            scrub::progress);
      }
    };
  }

  private Job job(Supplier<String> work) {
    return LeaderJob.start(
        threads,
        () -> JobProgress.done(work.get()),
        () -> JobProgress.running("waiting for the store", 0));
  }

  private Store existing(StorageClass.InStore store) {
    return context.table(table -> table.require(store)).store();
  }

  private String add(Store store) {
    List<Store> others =
        context.table(StoreTable::all).stream()
            .map(StoreRecord::store)
            .filter(other -> !other.equals(store))
            .toList();
    if (others.stream().anyMatch(other -> other.id().equals(store.id()))) {
      throw new FsException(
          Errno.EEXIST,
          "store " + store.id().name() + " exists; use 'distfs stores update', or another name");
    }
    if (others.size() >= Store.COUNT_MAX) {
      throw new FsException(
          Errno.ENOSPC, "the cluster has " + Store.COUNT_MAX + " stores already; remove one");
    }
    String warnings = put(store);
    return (store.access().options().isReadOnly()
                ? "Added store %1$s, read-only. See its backups with 'distfs backup list --store %1$s'."
                : "Added store %1$s. Use it with 'distfs set DIR backup=%1$s' or 'distfs set DIR class=%2$s'.")
            .formatted(store.id().name(), store.id())
        + warnings;
  }

  private String update(StoreRequest.Update update) {
    Store old = existing(update.store());
    Store wanted = update.applyTo(old);
    boolean hasMoved = !old.access().endpoint().equals(wanted.access().endpoint());
    if (hasMoved) {
      requireObjects(wanted, "copy them there first");
    }
    String warnings = put(wanted);
    if (hasMoved) {
      requireObjects(
          wanted, "they were written meanwhile, and the store is updated: copy them there now");
    }
    return "Updated store " + update.store().name() + "." + warnings;
  }

  /** Returns warnings, a sentence each. */
  private String put(Store store) {
    store.validate();

    boolean isUnused = false;
    String warnings =
        store.access().credentials().isTemporary()
            ? " The credentials are temporary; renew them in time with 'distfs stores update'."
            : "";
    try (Bucket bucket = context.buckets().connect(store)) {
      bucket.ping();
      if (store.access().options().isReadOnly()) {
        List<String> _ = bucket.directories();
      } else {
        probe(bucket);
        isUnused =
            context.table(table -> table.find(store.id()) == null)
                && new BucketHandover(context).prepare(bucket);
        warnings +=
            bucket.keepsVersions()
                ? " The bucket keeps versions, so deletions free space only with a rule that expires noncurrent ones."
                : "";
      }
    }
    context.commit(new StoreChange.Put(store, newKeys.get()));
    if (isUnused) {
      context.fences().run(store.id(), fence -> fence.noteScrub(true));
    }
    monitor.note(store, null);
    BucketProgress _ = context.fences().call(store.id(), StoreFence::check);
    return warnings;
  }

  private void probe(Bucket bucket) {
    String name =
        context.cluster().state().clusterMap().cluster()
            + "/probe-"
            + Scheduler.current().randomUuid();
    ClusterKey key = newKeys.get();
    bucket.write(key, name, ByteBuffer.allocate(PROBE_BYTES));
    try {
      ByteBuffer _ = bucket.read(key, name, PROBE_BYTES, ObjectLayout.FRAME_BYTES, PROBE_BYTES);
      if (bucket.list(name, null).entries().isEmpty()) {
        throw new FsException(
            Errno.EIO,
            "the store does not list an object that was just written; it must be strongly consistent");
      }
    } finally {
      bucket.delete(name);
    }
  }

  /**
   * An endpoint that works may still lead to another bucket of the same name, or to an incomplete
   * copy.
   */
  private void requireObjects(Store store, String remedy) {
    try (Bucket bucket = context.buckets().connect(store)) {
      long missing = new StoreListing(context, bucket).countMissing();
      if (missing > 0) {
        throw new FsException(
            Errno.ENOENT,
            "the bucket at the new endpoint lacks " + missing + " objects; " + remedy);
      }
      int lacking = backups.countMissing(bucket);
      if (lacking > 0) {
        throw new FsException(
            Errno.ENOENT,
            "the bucket at the new endpoint lacks objects of " + lacking + " backups; " + remedy);
      }
    }
  }

  private long blocksIn(StorageClass.InStore store) {
    return context
        .cluster()
        .read(state -> new StorageTable(state).usage(List.of()))
        .of(store)
        .blocks();
  }

  private String adopt(StorageClass.InStore store) {
    context.commit(new StoreChange.Adopt(existing(store).id()));
    if (context.cluster().state().formerClusters().isEmpty()) {
      return "This cluster was not recovered from another, so there is nothing to adopt.";
    }
    String adopted =
        "Adopted the objects of the former clusters. 'distfs stores scrub %s' deletes those that no file uses."
            .formatted(store.name());
    try {
      new BucketHandover(context).fenceFormerClusters(store);
      return adopted;
    } catch (FsException e) {
      return adopted + " The bucket does not record this, so repeat the command: " + e.detail();
    }
  }

  private String resume(StorageClass.InStore store) {
    return context.fences().call(existing(store).id(), StoreFence::resume)
        ? "Resumed the use of store %s. The objects of the newer metadata stay until you run 'distfs stores scrub %s'."
            .formatted(store.name(), store.name())
        : "This cluster is not behind store " + store.name() + ", so there is nothing to resume.";
  }

  private String remove(StorageClass.InStore store) {
    backups.requireUnused(store);
    if (context.cluster().read(state -> new StorageTable(state).classesInUse()).contains(store)) {
      throw new FsException(
          Errno.EBUSY,
          "store %s is in use, by a directory's class or by its %d blocks; set class=replicas there, run 'distfs migrate --now --wait', and empty the trash"
              .formatted(store.name(), blocksIn(store)));
    }
    String leftover = "";
    try {
      long _ = context.deleteQueued(store, Long.MAX_VALUE);
    } catch (FsException e) { // a store that is gone for good must be removable
      leftover =
          " %d unused objects could not be deleted: %s"
              .formatted(context.dequeue(store, Long.MAX_VALUE, _ -> Set.of()), e.detail());
    }
    Store removed = existing(store);
    long kept = backups.count(store);
    String unchecked =
        leftover.isEmpty() ? attempt(() -> context.fences().requireCurrent(store)) : "";
    context.commit(new StoreChange.Remove(store));
    if (leftover.isEmpty() && !removed.access().options().isReadOnly()) {
      leftover =
          unchecked.isEmpty()
              ? attempt(() -> new BucketHandover(context).clear(removed))
              : unchecked;
    }
    return "Removed store "
        + store.name()
        + "."
        + leftover
        + (kept == 0
            ? ""
            : " Its "
                + kept
                + " backups stay in the bucket, but this cluster no longer checks, prunes or builds on them.");
  }

  /** A step towards deleting the progress records; a sentence if it fails, else nothing. */
  private static String attempt(Runnable step) {
    try {
      step.run();
      return "";
    } catch (FsException e) {
      return " Its progress records stay in the bucket: " + e.detail();
    }
  }

  private String key() {
    ClusterKey key =
        context
            .table(table -> Optional.ofNullable(table.key()))
            .orElseThrow(
                () ->
                    new FsException(
                        Errno.ENOENT,
                        "the cluster has no key yet; the first 'distfs stores add' creates it"));
    context.commit(new StoreChange.KeyShown());
    return key.text();
  }
}
