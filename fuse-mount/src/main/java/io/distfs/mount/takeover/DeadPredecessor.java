package io.distfs.mount.takeover;

import io.distfs.client.journal.InheritedState;
import io.distfs.client.vfs.ResumableClient;
import io.distfs.mount.state.MountState;
import io.distfs.mount.state.ProcessIdentity;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A daemon that has died, or has left its mount to a keeper. */
record DeadPredecessor(int device, MountState state, ProcessIdentity owner) implements Predecessor {
  private static final Logger LOG = LoggerFactory.getLogger(DeadPredecessor.class);

  /**
   * Null if its mount has ended.
   *
   * @throws FsException if it cannot be continued; the keeper then lets go, and calls get ENOTCONN
   */
  static @Nullable DeadPredecessor of(Descriptors descriptors, EndedMounts ended) {
    MountState state = ended.open(descriptors);
    ProcessIdentity owner = state.owner();
    if (state.hasEnded() || !descriptors.isConnected()) {
      ended.finish(descriptors, state);
      return null;
    }
    if (owner.isAlive()) {
      throw new NotTakenOverException(owner);
    }
    if (!owner.equals(ProcessIdentity.NONE) && !state.admitsDeath(owner, System.nanoTime())) {
      ended.finish(descriptors, state);
      throw new FsException(
          Errno.EIO,
          "the daemon has died "
              + MountState.DEATHS_MAX
              + " times within a minute; find the cause in the logs, and mount again");
    }
    return new DeadPredecessor(descriptors.device(), state, owner);
  }

  @Override
  public ResumableClient.Reopened succeed(TransferableMount mount) {
    if (!state.seize(owner)) {
      throw new NotTakenOverException(state.owner());
    }
    InheritedState left = new InheritedState(state.nextIncarnation(), state.records().load());
    state.begin(left.incarnation());
    if (!left.isQuiesced()) {
      LOG.warn("the daemon (pid {}) has died; recovering its mount", owner.pid());
      mount.device().recover(state, left);
    }
    return mount.inherit(left.incarnation());
  }
}
