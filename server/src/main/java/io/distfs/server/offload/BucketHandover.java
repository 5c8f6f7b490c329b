package io.distfs.server.offload;

import io.distfs.server.namespace.StateFacts;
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
   * Before a store is added. Adding gives it a new stamp without a check, so records that an
   * earlier store of this name has left prove nothing afterwards.
   *
   * @return whether the bucket has no block of this cluster
   */
  boolean prepare(Bucket bucket) {
    ProgressObjects objects = new ProgressObjects(bucket, own());
    BucketProgress left = objects.read();
    ProgressRecord newest = left.newest();
    if (newest != null && newest.index() > context.cluster().facts(StateFacts::appliedIndex)) {
      throw new FsException(
          Errno.EPERM,
          "newer metadata of this cluster has used this bucket as store %s; go back to that metadata, or add the bucket under another name"
              .formatted(bucket.store().id().name()));
    }
    objects.delete(left.records());
    context.fences().drop(bucket.store().id());
    ObjectStore.Page blocks = bucket.list(ObjectId.directory(own()), null);
    return blocks.entries().isEmpty() && blocks.next() == null;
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
