package io.distfs.mount.takeover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.mount.point.LoopDevice;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the descriptors of mounts with {@code keeper=SOCKET}, by mount point, for as long as this
 * process lives. Thread-safe.
 */
public final class KeeperService {
  private static final Logger LOG = LoggerFactory.getLogger(KeeperService.class);
  private static final int MOUNTS_MAX = 32;

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<String, Descriptors> mounts = new HashMap<>();

  private KeeperService() {}

  /** Serves on daemon threads. EBUSY if another keeper listens there. */
  public static void start(Path socket) throws IOException {
    try (MessageChannel other = MessageChannel.connect(socket, "a keeper")) {
      if (other != null) {
        throw new FsException(Errno.EBUSY, "a keeper already listens at " + socket);
      }
    }
    LoopDevice.holdMountNamespace();
    new MessageListener(socket).start("the daemon", new KeeperService()::serve);
  }

  private void serve(MessageChannel daemon) {
    Message request = daemon.receive(MessageChannel.STEP_MAX);
    lock.lock();
    try {
      Descriptors passed = request.descriptors();
      if (request.kind() == Message.Kind.STORE && passed != null) {
        store(request.text(), passed);
      } else if (request.kind() == Message.Kind.DROP && passed != null) {
        drop(request.text(), passed);
      } else if (request.kind() != Message.Kind.FETCH) {
        throw daemon.unexpected(request);
      }
      daemon.send(
          new Message(
              Message.Kind.DONE, 0, "", passed == null ? mounts.get(request.text()) : null));
    } finally {
      lock.unlock();
    }
    var _ = daemon.socket().receive(); // until the daemon hangs up
  }

  @GuardedBy("lock")
  private void store(String point, Descriptors descriptors) {
    if (mounts.size() >= MOUNTS_MAX && !mounts.containsKey(point)) {
      descriptors.close();
      throw new FsException(Errno.ENFILE, "the keeper holds " + MOUNTS_MAX + " mounts already");
    }
    Descriptors old = mounts.put(point, descriptors);
    if (old != null) {
      old.close();
    }
    LOG.info("holding {}", point);
  }

  @GuardedBy("lock")
  private void drop(String point, Descriptors descriptors) {
    Descriptors held = mounts.get(point);
    if (held != null && held.areOfSameMount(descriptors)) {
      mounts.remove(point);
      held.close();
      LOG.info("released {}", point);
    }
    descriptors.close();
  }
}
