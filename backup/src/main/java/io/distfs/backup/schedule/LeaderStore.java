package io.distfs.backup.schedule;

import io.distfs.client.backup.BackupStore;
import io.distfs.server.leader.LeaderContext;
import io.distfs.server.offload.BackupObjectReader;
import io.distfs.server.offload.BackupObjects;
import io.distfs.server.offload.BackupRecords;
import io.distfs.server.offload.StoreContext;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Attributes.Content;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.runtime.RetryPolicy;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.BackupNote;
import io.distfs.shared.store.BackupState;
import io.distfs.shared.store.ObjectRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A store as the leader reaches it. Every call ends with EAGAIN once this server stops leading.
 * Thread-safe.
 */
record LeaderStore(StoreContext context, StorageClass.InStore id) implements BackupStore {
  /** A short outage does not cost a backup its walk of the tree. */
  private static final RetryPolicy OUTAGE =
      new RetryPolicy(Set.of(Errno.EHOSTDOWN), Duration.ofSeconds(2), Duration.ofSeconds(30))
          .fromFirstFailure();

  private static final Logger LOG = LoggerFactory.getLogger(LeaderStore.class);

  @Override
  public BackupState state() {
    return new BackupRecords(context).serve(Optional.empty()).orElseThrow();
  }

  @Override
  public List<BackupNote> notes() {
    return new BackupRecords(context).notes();
  }

  /** EBUSY if another session has the lock. */
  @Override
  public void change(StoreChange.OfBackups change) {
    context.cluster().requireActive();
    var _ = new BackupRecords(context).serve(Optional.of(change));
  }

  @Override
  public Set<String> directories() {
    return call(() -> reader().clusters()).sizes().keySet();
  }

  @Override
  public ObjectRequest.Page list(ObjectRequest.ListObjects request) {
    return call(() -> reader().list(request));
  }

  @Override
  public Content read(String name, int objectBytes, int from, int to) {
    BackupObjectReader.Found found =
        call(
            () ->
                reader()
                    .read(
                        new ObjectRequest.Read(name, null, objectBytes, from, to),
                        new BackupObjects(context)::ownKey));
    var content = new Content(found.finding(), ByteString.copyOf(found.bytes()));
    if (content.isWithheld()) {
      LOG.warn("{}", Printable.of(content.bytes()));
    }
    return content;
  }

  @Override
  public void write(String name, ByteBuffer content) {
    run(() -> new BackupObjects(context).write(id, name, content.duplicate()));
  }

  @Override
  public void delete(String name) {
    run(() -> new BackupObjects(context).delete(id, name));
  }

  private BackupObjectReader reader() {
    return new BackupObjectReader(context.bucket(id));
  }

  private void run(Runnable request) {
    boolean _ =
        call(
            () -> {
              request.run();
              return true;
            });
  }

  /** On the store's threads, so that the caller need not wait for a store that hangs. */
  private <T> T call(Supplier<T> request) {
    LeaderContext cluster = context.cluster();
    return OUTAGE.call(
        () -> {
          cluster.requireActive();
          return cluster.await(
              CompletableFuture.completedFuture(request)
                  .thenApplyAsync(Supplier::get, context.buckets().pool(id)));
        },
        RetryPolicy.Condition.ALWAYS,
        Scheduler.current()::nanos,
        pause -> cluster.rest(pause.toNanos()));
  }
}
