package io.distfs.mount.takeover;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.mount.LocalMount;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The daemon of a mount point, as another process reaches it. Makes no call on the mount.
 * Stateless.
 */
public final class RunningDaemon {
  /** What the daemon's steps may add to the time that it was given. */
  private static final Duration GRACE = MessageChannel.STEP_MAX.multipliedBy(5);

  static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private static final Logger LOG = LoggerFactory.getLogger(RunningDaemon.class);

  private RunningDaemon() {}

  /** The DistFS mount whose mount point this is, or null. */
  public static @Nullable LocalMount mountAt(Path point) {
    try {
      LocalMount mount = LocalMount.of(point);
      return mount.entries().isEmpty() ? mount : null;
    } catch (IOException e) {
      LOG.debug("no mount: {}", e.getMessage());
      return null;
    }
  }

  static @Nullable MessageChannel connect(LocalMount mount) {
    return MessageChannel.connect(
        TakeOverService.socket(mount.device(), mount.owner()), "the daemon");
  }

  static NotTakenOverException absent(LocalMount mount) {
    return new NotTakenOverException(
        "no daemon listens at %s; unmount, and mount again"
            .formatted(TakeOverService.socket(mount.device(), mount.owner())));
  }

  /**
   * Has the daemon start a launcher as its successor, and returns what it reports.
   *
   * @throws FsException EIO if the outcome is unknown, or the successor failed after the commit
   */
  public static String upgrade(LocalMount mount, String launcher, Duration wait) {
    Message result;
    try (MessageChannel daemon = connect(mount)) {
      if (daemon == null) {
        throw absent(mount);
      }
      daemon.send(new Message(Message.Kind.UPGRADE, wait.toMillis(), launcher));
      result = daemon.receive(wait.plus(GRACE));
    } catch (FsException e) {
      if (e.errno() == Errno.EHOSTDOWN) {
        throw new FsException(
            Errno.EIO, "the daemon died during the take-over; see the mount's log", e);
      }
      throw new NotTakenOverException(e);
    }
    if (result.kind() != Message.Kind.SERVING) {
      throw new FsException(
          Errno.EIO,
          "the old daemon has handed over, but " + result.text() + "; see the mount's log");
    }
    return result.text();
  }
}
