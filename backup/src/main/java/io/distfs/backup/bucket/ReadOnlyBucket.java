package io.distfs.backup.bucket;

import io.distfs.client.backup.BackupBucket;
import io.distfs.client.call.Waiting;
import io.distfs.server.object.S3ObjectStore;
import io.distfs.server.offload.BackupObjectReader;
import io.distfs.server.offload.Bucket;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes.Content;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.runtime.RetryPolicy;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.ObjectRequest;
import io.distfs.shared.store.Store;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads backups straight from a bucket, without a cluster. Thread-safe. */
public final class ReadOnlyBucket implements BackupBucket, AutoCloseable {
  private static final RetryPolicy OUTAGE =
      new RetryPolicy(Set.of(Errno.EHOSTDOWN), Duration.ofMillis(500), Duration.ofMinutes(2))
          .fromFirstFailure();

  private final Bucket bucket;
  private final ClusterKey key;
  private final Consumer<String> onNotice;

  /** Until the store has responded once, no work is lost by giving up. */
  private volatile boolean hasResponded;

  private ReadOnlyBucket(Bucket bucket, ClusterKey key, Consumer<String> onNotice) {
    this.bucket = bucket;
    this.key = key;
    this.onNotice = onNotice;
  }

  /**
   * Sends no request. EINVAL if the store is not well-formed.
   *
   * @param onNotice receives the reason for a wait or an unreadable object, on any thread
   */
  public static ReadOnlyBucket open(Store store, ClusterKey key, Consumer<String> onNotice) {
    store.validate();
    return new ReadOnlyBucket(new Bucket(store, new S3ObjectStore(store.access())), key, onNotice);
  }

  /** Over a bucket that stays the caller's. */
  public static BackupBucket over(Bucket bucket, ClusterKey key, Consumer<String> onNotice) {
    return new ReadOnlyBucket(bucket, key, onNotice);
  }

  @Override
  public String label() {
    return "bucket %s, prefix %s,"
        .formatted(bucket.store().access().bucket(), bucket.store().prefix());
  }

  @Override
  public Set<String> directories() {
    return call(BackupObjectReader::clusters).sizes().keySet();
  }

  @Override
  public ObjectRequest.Page list(ObjectRequest.ListObjects request) {
    return call(reader -> reader.list(request));
  }

  @Override
  public Content read(String name, int objectBytes, int from, int to) {
    BackupObjectReader.Found found =
        call(
            reader ->
                reader.read(new ObjectRequest.Read(name, null, objectBytes, from, to), () -> key));
    var content = new Content(found.finding(), ByteString.copyOf(found.bytes()));
    if (content.isWithheld()) {
      onNotice.accept(Printable.of(content.bytes()));
    }
    return content;
  }

  @Override
  public void write(String name, ByteBuffer content) {
    throw readOnly();
  }

  @Override
  public void delete(String name) {
    throw readOnly();
  }

  private FsException readOnly() {
    return new FsException(Errno.EROFS, label() + " is only read");
  }

  private <T> T call(Function<BackupObjectReader, T> request) {
    T response =
        OUTAGE.call(
            () -> request.apply(new BackupObjectReader(bucket)),
            (e, attempt) -> {
              if (hasResponded && attempt == 1) {
                onNotice.accept(
                    "waiting up to " + OUTAGE.limit().toSeconds() + " s: " + e.detail());
              }
              return hasResponded;
            },
            Scheduler.current()::nanos,
            Waiting::pause);
    hasResponded = true;
    return response;
  }

  @Override
  public void close() {
    bucket.close();
  }
}
