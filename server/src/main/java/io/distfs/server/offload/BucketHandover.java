package io.distfs.server.offload;

import io.distfs.rules.row.StoreTable;
import io.distfs.server.object.ObjectStore;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.Store;

/** What becomes of a bucket's progress records when its store is added, adopted or removed. */
record BucketHandover(StoreContext context) {
  /**
   * Before a store is added. Adding gives it a new stamp without a check, and a log index catches
   * up by itself, so neither can tell whose records the bucket has. Hence each record, under any
   * name, must be one that an existing store has just passed: all names share the objects. Changes
   * nothing in the bucket, so an add can be repeated.
   *
   * @return whether the bucket has no block of this cluster
   */
  boolean prepare(Bucket bucket) {
    for (String name : new ProgressObjects(bucket, own()).storeNames()) {
      if (!isCovered(bucket, name)) {
        throw new FsException(
            Errno.EPERM,
            "newer metadata of this cluster may have used this bucket as store %s; go back to that metadata, or use another prefix; if there is none, or to give it up, delete the objects %s* in the bucket and repeat the command"
                .formatted(name, bucket.store().key(ProgressRecord.start(own(), name))));
      }
    }
    context.fences().drop(bucket.store().id());
    ObjectStore.Page blocks = bucket.list(ObjectId.directory(own()), null);
    return blocks.entries().isEmpty() && blocks.next() == null;
  }

  /**
   * Whether a store of this name exists, leads to this bucket, and is not ahead of the metadata.
   */
  private boolean isCovered(Bucket bucket, String name) {
    return context.table(StoreTable::all).stream()
        .map(record -> record.store().id())
        .filter(store -> store.name().equals(name))
        .anyMatch(store -> context.fences().call(store, fence -> covers(fence, bucket, store)));
  }

  /** On the fence's thread, so that no record is replaced between the two listings. */
  private boolean covers(StoreFence fence, Bucket bucket, StorageClass.InStore store) {
    BucketProgress found = new ProgressObjects(bucket, own()).read(store);
    BucketProgress checked = fence.check();
    fence.requireNotBehind();
    return checked.records().containsAll(found.records());
  }

  /** Puts the former clusters behind the bucket for good, should one of them run again. */
  void fenceFormerClusters(StorageClass.InStore store) {
    long now = Scheduler.current().now().getEpochSecond();
    for (ClusterId former : context.cluster().state().formerClusters()) {
      new ProgressObjects(context.bucket(store), former)
          .write(new ProgressRecord(Long.MAX_VALUE, now, 0, now, false));
    }
  }

  /** After a store that was not behind is removed. It follows any record that is being written. */
  void clear(Store store) {
    context
        .fences()
        .run(
            store.id(),
            _ -> {
              try (Bucket bucket = context.buckets().connect(store)) {
                ProgressObjects objects = new ProgressObjects(bucket, own());
                objects.delete(objects.read().records());
              }
            });
  }

  private ClusterId own() {
    return context.cluster().state().clusterMap().cluster();
  }
}
