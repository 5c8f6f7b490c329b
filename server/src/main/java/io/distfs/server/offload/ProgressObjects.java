package io.distfs.server.offload;

import io.distfs.server.object.ObjectStore;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.store.Store;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The {@link ProgressRecord}s of one cluster in a bucket. Thread-safe; blocks. */
record ProgressObjects(Bucket bucket, ClusterId cluster) {
  /** There are only a few, unless deletions fail. */
  static final int RECORDS_MAX = 1000;

  /** For an administrator who comes across one. */
  private static final String CONTENT =
      "The name of this object records how far the DistFS metadata had got. Do not delete it.\n";

  BucketProgress read() {
    return read(bucket.store().id());
  }

  /** Those that were written under this name, which may be another way to the same bucket. */
  BucketProgress read(StorageClass.InStore store) {
    String start = ProgressRecord.start(cluster, store);
    List<ProgressRecord> records = new ArrayList<>();
    String token = null;
    do {
      ObjectStore.Page page = bucket.list(start, token);
      for (ObjectStore.Entry entry : page.entries()) {
        Optional.ofNullable(ProgressRecord.decode(entry.key().substring(start.length())))
            .ifPresent(records::add);
      }
      if (records.size() > 2 * RECORDS_MAX) {
        throw tooMany();
      }
      token = page.next();
    } while (token != null);
    return new BucketProgress(records);
  }

  /** The names under which records were written; not all, if no cluster can have that many. */
  Set<String> storeNames() {
    String directory = ProgressRecord.directory(cluster);
    Set<String> names = new TreeSet<>();
    String token = null;
    do {
      ObjectStore.Page page = bucket.list(directory, token);
      for (ObjectStore.Entry entry : page.entries()) {
        String name = entry.key().substring(directory.length());
        int dot = name.indexOf('.');
        if (dot > 0 && ProgressRecord.decode(name.substring(dot + 1)) != null) {
          names.add(name.substring(0, dot));
        }
      }
      token = page.next();
    } while (token != null && names.size() <= Store.COUNT_MAX);
    return names;
  }

  FsException tooMany() {
    return new FsException(
        Errno.EMLINK,
        "store %s has over %d objects %s*; let its credentials delete, or delete all but the last"
            .formatted(bucket.store().id().name(), RECORDS_MAX, bucket.store().key(start())));
  }

  void write(ProgressRecord record) {
    bucket.writePlain(
        start() + record.encode(), ByteBuffer.wrap(CONTENT.getBytes(StandardCharsets.US_ASCII)));
  }

  /** In order, up to the first failure. */
  void delete(List<ProgressRecord> records) {
    records.forEach(record -> bucket.delete(start() + record.encode()));
  }

  private String start() {
    return ProgressRecord.start(cluster, bucket.store().id());
  }
}
