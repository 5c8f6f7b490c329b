package io.distfs.mount.takeover;

import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.journal.InheritedState;
import io.distfs.client.vfs.ResumableClient;
import io.distfs.mount.direct.DeviceTransfer;
import io.distfs.mount.state.MountState;
import io.distfs.shared.error.FsException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of a daemon that pass to a successor, and the order in which they stop and start. One
 * thread at a time.
 */
public record TransferableMount(ResumableClient client, DeviceTransfer device, MountState state) {
  private static final Logger LOG = LoggerFactory.getLogger(TransferableMount.class);

  /** A running request may depend on a queued one, so the daemon serves again after this long. */
  private static final Duration PAUSE_MAX = Duration.ofSeconds(2);

  private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

  Descriptors descriptors() {
    return new Descriptors(device.descriptor(), state.descriptor());
  }

  /**
   * Returns with nothing in flight and new requests queueing in the kernel; or throws why not, and
   * serves.
   */
  void quiesce(Deadline deadline, boolean hasSuccessor) {
    while (true) {
      try {
        client.drain(deadline);
        Deadline attempt = Deadline.in(ClientClock.system(), PAUSE_MAX);
        device.pause(attempt);
        client.freeze(attempt);
        if (!hasSuccessor) {
          device.awaitNotifications(attempt);
        }
        return;
      } catch (FsException e) {
        resume();
        if (deadline.leftNanos() < 2 * RETRY_PAUSE.toNanos()) {
          throw e;
        }
        LOG.info("not quiesced yet: {}", e.detail());
        Waiting.pause(RETRY_PAUSE);
      }
    }
  }

  /** Undoes {@link #quiesce}. The state stops saying "quiesced" before a request is read. */
  void resume() {
    client.thaw();
    device.resume();
  }

  /** Rebuilds the predecessor's handles, and changes nothing outside this process. */
  ResumableClient.Reopened inherit(long incarnation) {
    ResumableClient.Reopened reopened =
        client.inherit(new InheritedState(incarnation, state.records().load()));
    device.inherit(reopened);
    return reopened;
  }

  /** Starts to serve, as the owner. */
  public void begin(ResumableClient.Reopened reopened) {
    client.resume(reopened);
    device.begin(reopened.left());
  }
}
