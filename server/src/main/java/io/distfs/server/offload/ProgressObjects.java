package io.distfs.server.offload;

import io.distfs.server.object.ObjectStore;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ClusterId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The {@link ProgressRecord}s of one cluster in a bucket. Thread-safe; blocks. */
record ProgressObjects(Bucket bucket, ClusterId cluster) {
  /** There are only a few, unless deletions fail. */
  static final int RECORDS_MAX = 1000;

  /** For an administrator who comes across one. */
  private static final String CONTENT =
      "The name of this object records how far the DistFS metadata had got. Do not delete it.\n";

  BucketProgress read() {
    List<ProgressRecord> records = new ArrayList<>();
    String token = null;
    do {
      ObjectStore.Page page = bucket.list(start(), token);
      for (ObjectStore.Entry entry : page.entries()) {
        Optional.ofNullable(ProgressRecord.decode(entry.key().substring(start().length())))
            .ifPresent(records::add);
      }
      if (records.size() > 2 * RECORDS_MAX) {
        throw tooMany();
      }
      token = page.next();
    } while (token != null);
    return new BucketProgress(records);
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
