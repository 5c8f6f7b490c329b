package io.distfs.mount.takeover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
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
    new MessageListener(socket).start("the daemon", new KeeperService()::serve);
  }

  private void serve(MessageChannel daemon) {
    Message request = daemon.receive(MessageChannel.STEP_MAX);
    lock.lock();
    try {
      Descriptors found = null;
      switch (request.kind()) {
        case STORE, DROP -> replace(request.text(), request.descriptors());
        case FETCH -> found = mounts.get(request.text());
        default -> throw daemon.unexpected(request);
      }
      daemon.send(new Message(Message.Kind.DONE, 0, "", found));
    } finally {
      lock.unlock();
    }
    var _ = daemon.socket().receive(); // until the daemon hangs up
  }

  @GuardedBy("lock")
  private void replace(String point, @Nullable Descriptors descriptors) {
    Descriptors old = mounts.remove(point);
    if (old != null) {
      old.close();
    }
    if (descriptors == null) {
      LOG.info("released {}", point);
    } else if (mounts.size() < MOUNTS_MAX) {
      mounts.put(point, descriptors);
      LOG.info("holding {}", point);
    } else {
      descriptors.close();
      throw new FsException(Errno.ENFILE, "the keeper holds " + MOUNTS_MAX + " mounts already");
    }
  }
}
