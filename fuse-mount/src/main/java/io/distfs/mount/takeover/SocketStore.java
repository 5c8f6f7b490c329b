package io.distfs.mount.takeover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.call.Waiting;
import io.distfs.shared.error.FsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The daemon's side of a {@link KeeperService}. Stores the descriptors again whenever that
 * restarts. Thread-safe.
 */
final class SocketStore implements DescriptorStore {
  private static final Logger LOG = LoggerFactory.getLogger(SocketStore.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

  private final Path socket;
  private final String name;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private @Nullable Descriptors kept;

  /** Stays open, because its end shows that the keeper has exited. */
  @GuardedBy("lock")
  private @Nullable MessageChannel connection;

  SocketStore(Path socket, Path point) {
    this.socket = socket;
    this.name = point.toString();
  }

  /** What it holds for this mount point; null if nothing, or if it is not running. */
  @Nullable Descriptors fetch() {
    try (MessageChannel keeper = connect()) {
      return keeper == null ? null : call(keeper, Message.Kind.FETCH, null).descriptors();
    }
  }

  @Override
  public void keep(Descriptors descriptors) {
    lock.lock();
    try {
      kept = descriptors;
    } finally {
      lock.unlock();
    }
    boolean isHolding = isHolding();
    if (!isHolding) {
      warn();
    }
    Thread _ = Thread.ofPlatform().daemon().name("distfs-store").start(() -> watch(isHolding));
  }

  private void watch(boolean atFirst) {
    for (boolean before = atFirst; ; ) {
      Waiting.pause(CHECK_INTERVAL);
      lock.lock();
      try {
        if (kept == null) {
          return;
        }
        boolean now = isHolding();
        if (before && !now) {
          warn();
        }
        before = now;
      } finally {
        lock.unlock();
      }
    }
  }

  private void warn() {
    LOG.warn(
        "no keeper responds at {}; until one does, the mount ends if this daemon dies", socket);
  }

  @Override
  public boolean isHolding() {
    lock.lock();
    try {
      if (connection != null && connection.socket().isReadable(Duration.ZERO)) {
        disconnect();
      }
      if (connection == null && kept != null) {
        connection = connect();
        if (connection != null) {
          var _ = call(connection, Message.Kind.STORE, kept);
          LOG.info("the keeper at {} holds the mount", socket);
        }
      }
      return connection != null;
    } catch (FsException e) {
      LOG.debug("the keeper did not take the mount: {}", e.getMessage());
      disconnect();
      return false;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void drop(Descriptors descriptors) {
    leave();
    try (MessageChannel keeper = connect()) {
      if (keeper != null) {
        var _ = call(keeper, Message.Kind.DROP, descriptors);
      }
    } catch (FsException e) {
      LOG.warn("the keeper at {} may still hold the mount: {}", socket, e.detail());
    }
  }

  @Override
  public void leave() {
    lock.lock();
    try {
      kept = null;
      disconnect();
    } finally {
      lock.unlock();
    }
  }

  private @Nullable MessageChannel connect() {
    return MessageChannel.connect(socket, "the keeper");
  }

  private Message call(
      MessageChannel keeper, Message.Kind kind, @Nullable Descriptors descriptors) {
    keeper.requireSameUser();
    keeper.send(new Message(kind, 0, name, descriptors));
    return keeper.expect(Message.Kind.DONE, MessageChannel.STEP_MAX);
  }

  @GuardedBy("lock")
  private void disconnect() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }
}
