package io.distfs.client.admin;

import io.distfs.client.backup.BackupStore;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.runtime.RetryPolicy;
import io.distfs.shared.store.BackupNote;
import io.distfs.shared.store.BackupState;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.ObjectRequest;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.AdminCaller;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.wire.Empty;
import io.distfs.shared.wire.ObjectCodec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Internal: a {@link BackupStore} behind the admin sockets of this machine. Every request is
 * idempotent, and is repeated across a restart, a failover or a short outage of the store.
 * Thread-safe.
 */
public final class BackupClient implements BackupStore, AutoCloseable {
  /** A transfer takes up to 10 minutes on a slow link, and may queue behind others. */
  private static final Duration CALL_LIMIT = Duration.ofMinutes(15);

  private static final Duration OUTAGE_MAX = Duration.ofMinutes(2);

  /** Until the store has responded once, no work is lost by giving up. */
  private static final Duration FIRST_OUTAGE_MAX = Duration.ofSeconds(15);

  /** No limit: a backup can take days, and the lock of a killed one ends with its session. */
  private static final RetryPolicy LOCK_WAIT =
      new RetryPolicy(Set.of(Errno.EBUSY), Duration.ofSeconds(3), RetryPolicy.NO_LIMIT);

  private static final Duration PAUSE = Duration.ofMillis(500);

  /** A server that stops gives EINTR, and one that starts EOPNOTSUPP. */
  private static final Set<Errno> PASSING =
      Set.of(Errno.EAGAIN, Errno.EHOSTDOWN, Errno.ETIMEDOUT, Errno.EINTR, Errno.EOPNOTSUPP);

  private final AdminClient admin;
  private final StorageClass.InStore id;
  private final @Nullable ClusterKey key;
  private final Consumer<String> onNotice;
  private final List<Path> sockets;
  private final long index;
  private final AdminCaller caller;
  private volatile int socket;
  private volatile Duration outageMax = FIRST_OUTAGE_MAX;

  /**
   * Finds the servers on this machine.
   *
   * @param admin stays the caller's
   * @param key opens objects; null for the cluster's own
   * @param onNotice receives the reason for a wait or an unreadable object, on any thread
   */
  public BackupClient(
      AdminClient admin,
      StorageClass.InStore id,
      @Nullable ClusterKey key,
      Consumer<String> onNotice) {
    this.admin = admin;
    this.id = id;
    this.key = key;
    this.onNotice = onNotice;
    sockets = new MaintenanceClient(admin).adminSockets().toList();
    if (sockets.isEmpty()) {
      throw new FsException(
          Errno.EACCES,
          "backups need an admin socket; run this as root on the host of a running server");
    }
    index = state().index();
    FeatureLevel.requireSupported(admin.clusterState().local().level());
    caller = new AdminCaller();
  }

  @Override
  public StorageClass.InStore id() {
    return id;
  }

  @Override
  public BackupState state() {
    return askLeader(Optional.empty())
        .orElseThrow(() -> new FsException(Errno.EBADMSG, "the leader sent no backup state"));
  }

  @Override
  public List<BackupNote> notes() {
    return outlast(OUTAGE_MAX, () -> admin.askSocket(AdminRpcs.BACKUP_NOTES, Empty.MESSAGE));
  }

  /** Taking the lock waits for its holder. */
  @Override
  public void change(StoreChange.OfBackups change) {
    var _ = retry(LOCK_WAIT, "waiting: ", () -> askLeader(Optional.of(change)));
  }

  private Optional<BackupState> askLeader(Optional<StoreChange.OfBackups> request) {
    return outlast(OUTAGE_MAX, () -> admin.askSocket(AdminRpcs.BACKUP_STATE, request));
  }

  @Override
  public Set<String> directories() {
    return ObjectCodec.PAGE
        .decode(send(new ObjectRequest.ListClusters()).header())
        .sizes()
        .keySet();
  }

  @Override
  public ObjectRequest.Page list(ObjectRequest.ListObjects request) {
    return ObjectCodec.PAGE.decode(send(request).header());
  }

  @Override
  public void write(String name, ByteBuffer content) {
    var _ = send(new ObjectRequest.Write(name), content);
  }

  @Override
  public Content read(String name, int objectBytes, int from, int to) {
    AdminCall.Response response = send(new ObjectRequest.Read(name, key, objectBytes, from, to));
    var content = new Content(ObjectCodec.FINDING.decode(response.header()), response.payload());
    if (content.isWithheld()) {
      onNotice.accept(Printable.of(content.bytes()));
    }
    return content;
  }

  @Override
  public void delete(String name) {
    var _ = send(new ObjectRequest.Delete(name));
  }

  private AdminCall.Response send(ObjectRequest request) {
    return send(request, ByteBuffer.allocate(0));
  }

  private AdminCall.Response send(ObjectRequest request, ByteBuffer payload) {
    ByteBuffer header = ObjectCodec.REQUEST.encode(new ObjectRequest.Addressed(id, index, request));
    AdminCall.Response response =
        outlast(
            outageMax,
            () -> {
              int tried = socket;
              try {
                return caller.call(
                    sockets.get(tried),
                    MessageKind.BACKUP_OBJECT,
                    header.duplicate(),
                    payload.duplicate(),
                    CALL_LIMIT);
              } catch (FsException e) {
                socket = (tried + 1) % sockets.size();
                throw e;
              }
            });
    outageMax = OUTAGE_MAX;
    return response;
  }

  private <T> T outlast(Duration outage, Supplier<T> request) {
    return retry(
        new RetryPolicy(PASSING, PAUSE, outage).fromFirstFailure(),
        "waiting up to " + outage.toSeconds() + " s: ",
        request);
  }

  private <T> T retry(RetryPolicy policy, String notice, Supplier<T> request) {
    return AdminRetries.call(
        policy,
        request,
        (e, attempt) -> {
          if (attempt == 2) {
            onNotice.accept(notice + e.detail());
          }
          return true;
        });
  }

  @Override
  public void close() {
    caller.close();
  }
}
