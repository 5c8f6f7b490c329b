package io.distfs.server.offload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.server.object.ObjectStore;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.store.Store;
import io.distfs.shared.store.StoreAccess;
import io.distfs.shared.store.StoreCredentials;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CircuitBreakerTest {
  private static final Store STORE =
      new Store(
          new StorageClass.InStore("cold"),
          new StoreAccess(
              "http://127.0.0.1:1", "r", "b", false, "", new StoreCredentials("a", "s")),
          "p");

  private final AtomicBoolean isDown = new AtomicBoolean();
  private final Buckets buckets = new Buckets(_ -> new Probed());
  private final CircuitBreaker breaker = new CircuitBreaker(buckets);

  /** Takes only the breaker's checks. */
  private final class Probed implements ObjectStore {
    @Override
    public ByteBuffer get(String key, int offset, int length) {
      throw new FsException(isDown.get() ? Errno.EHOSTDOWN : Errno.ENOENT, key);
    }

    @Override
    public void put(String key, ByteBuffer bytes) {
      throw new UnsupportedOperationException();
    }

    @Override
    public ObjectStore.Page list(String prefix, @Nullable String token) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<String> directories(String prefix) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void delete(String key) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }

  @AfterEach
  void close() {
    buckets.close();
  }

  private void failWith(Errno errno) {
    assertThatThrownBy(
            () ->
                breaker.call(
                    STORE,
                    _ -> {
                      throw new FsException(errno, "the first cause");
                    }))
        .isInstanceOf(FsException.class);
  }

  @Test
  void requestsFailAtOnceUntilTheStoreIsBack() {
    isDown.set(true);
    failWith(Errno.EHOSTDOWN);
    assertThatThrownBy(() -> breaker.call(STORE, _ -> true))
        .hasMessageContaining("the first cause");

    isDown.set(false);
    Awaitility.await()
        .ignoreException(FsException.class)
        .until(() -> breaker.call(STORE, _ -> true));
  }

  @Test
  void aDamagedObjectKeepsNoOtherFromBeingRead() {
    isDown.set(true);
    failWith(Errno.EIO);
    assertThat(breaker.<Boolean>call(STORE, _ -> true)).isTrue();
  }
}
