package io.distfs.server.offload;

import io.distfs.server.object.ObjectStore;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.ObjectLayout;
import io.distfs.shared.store.Store;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The objects below the prefix of one store, by their names there. Errors are those of {@link
 * ObjectStore}, with the store's name. Thread-safe; blocks.
 */
public final class Bucket implements AutoCloseable {
  /** At a time, from one server. */
  public static final int REQUESTS_MAX = 16;

  /** So often an object must fail beside another that is read, before it counts as damaged. */
  private static final int FAILURES_MIN = 3;

  private static final long FAILURE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Objects that are tried as a witness, if none is known. */
  private static final int CANDIDATES_MAX = 3;

  private static final String PING = "ping";

  private final Store store;
  private final ObjectStore client;
  private final Semaphore requests = new Semaphore(REQUESTS_MAX, true);

  /** The object that was read last. It tells the failure of another from an outage. */
  private volatile @Nullable String witness;

  private volatile @Nullable Contact contact;

  /** How the last request ended, and when. */
  record Contact(boolean hasResponded, long nanos) {}

  /** Over a client, which it takes over. */
  public Bucket(Store store, ObjectStore client) {
    this.store = store;
    this.client = client;
  }

  public Store store() {
    return store;
  }

  /** Null before the first request. */
  @Nullable Contact contact() {
    return contact;
  }

  /** See {@link ObjectStore#keepsVersions}. */
  boolean keepsVersions() {
    return client.keepsVersions();
  }

  /** Encrypts and writes an object. EIO unless it is then read back. */
  public void write(ClusterKey key, String name, ByteBuffer plain) {
    ByteBuffer sealed = new ObjectCipher(key, name, plain.remaining()).seal(plain);
    change(() -> client.put(store.key(name), sealed));
    requireEqual(name, plain, read(key, name, plain.remaining(), 0, plain.remaining()));
  }

  /**
   * Encrypts and writes an object, and leaves its verification to the store's checksum: providers
   * charge for downloads.
   */
  void upload(ClusterKey key, String name, ByteBuffer plain) {
    var cipher = new ObjectCipher(key, name, plain.remaining());
    ByteBuffer sealed = cipher.seal(plain);
    requireEqual(name, plain, cipher.open(0, plain.remaining(), sealed));
    change(() -> client.put(store.key(name), sealed));
  }

  private static void requireEqual(String name, ByteBuffer plain, ByteBuffer decrypted) {
    if (!decrypted.equals(plain)) {
      throw new FsException(
          Errno.EIO, "object " + name + " was encrypted wrongly; test this server's memory");
    }
  }

  /** Writes an object whose content is no secret, and does not matter. */
  void writePlain(String name, ByteBuffer content) {
    change(() -> client.put(store.key(name), content));
  }

  /** See {@link ObjectCipher#open}. One request; EIO also if the object is missing. */
  public ByteBuffer read(ClusterKey key, String name, int plainBytes, int from, int to) {
    try {
      return new ObjectCipher(key, name, plainBytes)
          .open(
              from,
              to,
              get(name, ObjectLayout.sealedBytes(from), ObjectLayout.sealedBytes(to - from)));
    } catch (FsException e) {
      throw e.errno() == Errno.ENOENT
          ? new FsException(
              Errno.EIO, "object %s is missing in store %s".formatted(name, store.id().name()), e)
          : e;
    }
  }

  /** A range of an object as it is stored; null if the object is missing. */
  @Nullable ByteBuffer readSealed(String name, int offset, int length) {
    try {
      return get(name, offset, length);
    } catch (FsException e) {
      if (e.errno() != Errno.ENOENT) {
        throw e;
      }
      return null;
    }
  }

  private ByteBuffer get(String name, int offset, int length) {
    ByteBuffer bytes = call(() -> client.get(store.key(name), offset, length));
    witness = name;
    return bytes;
  }

  /**
   * Runs a read of one object for work that must get past it. EIO also if the store keeps failing
   * for that object while it serves another. Mounts wait instead, since the failure may yet pass.
   *
   * @param offset where the read begins in the stored object
   */
  <T> T readOrGiveUp(String name, int offset, Supplier<T> read) {
    try {
      return read.get();
    } catch (FsException e) {
      if (!isInconclusive(e)) {
        throw e;
      }
      for (int failures = 0; ; failures++) {
        if (!servesAnother(name)) {
          throw e;
        }
        if (failures == FAILURES_MIN) {
          throw new FsException(Errno.EIO, e.detail() + "; other objects are readable", e);
        }
        Scheduler.current().parkNanos(FAILURE_PAUSE_NANOS);
        if (responds(name, offset)) {
          return read.get();
        }
      }
    }
  }

  /** A missing key is no evidence: a store whose KMS key is disabled still reports those. */
  private boolean servesAnother(String name) {
    String known = witness;
    if (known != null && !known.equals(name) && readSealed(known, 0, 1) != null) {
      return true;
    }
    return list(name.substring(0, name.indexOf('/') + 1), null).entries().stream()
        .filter(other -> other.bytes() > 0 && !other.key().equals(name))
        .limit(CANDIDATES_MAX)
        .anyMatch(other -> isReadable(other.key()));
  }

  private boolean isReadable(String name) {
    try {
      return readSealed(name, 0, 1) != null;
    } catch (FsException e) {
      if (!isInconclusive(e)) {
        throw e;
      }
      return false;
    }
  }

  /** For one byte, like the witness: a poor link fails only the long transfers. */
  private boolean responds(String name, int offset) {
    try {
      ByteBuffer _ = readSealed(name, offset, 1);
      return true;
    } catch (FsException e) {
      if (!isInconclusive(e)) {
        throw e;
      }
      return false;
    }
  }

  private static boolean isInconclusive(FsException failure) {
    return failure.errno() == Errno.EHOSTDOWN || failure.errno() == Errno.EACCES;
  }

  /** The directories directly below the prefix, each with its final slash. */
  List<String> directories() {
    return call(() -> client.directories(store.key(""))).stream().map(this::nameOf).toList();
  }

  /** One page of the names that begin like this. */
  public ObjectStore.Page list(String start, @Nullable String token) {
    ObjectStore.Page page = call(() -> client.list(store.key(start), token));
    return new ObjectStore.Page(
        page.entries().stream()
            .filter(entry -> entry.key().startsWith(store.key(start)))
            .map(entry -> new ObjectStore.Entry(nameOf(entry.key()), entry.bytes()))
            .toList(),
        page.next());
  }

  /** Succeeds also if there is no such object. */
  public void delete(String name) {
    change(() -> client.delete(store.key(name)));
  }

  /**
   * Fails unless the store responds and accepts the credentials. It does not queue behind requests
   * that hang.
   */
  void ping() {
    try {
      ByteBuffer _ =
          client.get(store.key(PING), 0, 1); // providers charge far less for it than for a listing
    } catch (FsException e) {
      if (e.errno() != Errno.ENOENT) {
        throw e;
      }
    }
  }

  private String nameOf(String key) {
    return key.substring(store.key("").length());
  }

  private void change(Runnable request) {
    if (store.access().options().isReadOnly()) {
      throw new FsException(
          Errno.EROFS,
          "store "
              + store.id().name()
              + " was added with --read-only; to change it, remove it and add it again");
    }
    boolean _ =
        call(
            () -> {
              request.run();
              return true;
            });
  }

  private <T> T call(Supplier<T> request) {
    requests.acquireUninterruptibly(); // every request ends in bounded time
    try {
      T response = request.get();
      contact = new Contact(true, Scheduler.current().nanos());
      return response;
    } catch (FsException e) {
      contact = new Contact(!isInconclusive(e), Scheduler.current().nanos());
      throw new FsException(e.errno(), "store " + store.id().name() + ": " + e.detail(), e);
    } finally {
      requests.release();
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
