package io.distfs.mount.takeover;

import io.distfs.client.journal.InheritedState;
import io.distfs.client.journal.StateRecord;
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
  static @Nullable DeadPredecessor of(Descriptors descriptors, Supervision supervision) {
    try {
      MountState state = descriptors.openState();
      ProcessIdentity owner = state.owner();
      if (state.hasEnded() || !descriptors.isConnected()) {
        logLosses(state);
        abandon(descriptors, supervision);
        return null;
      }
      if (owner.isAlive()) {
        throw new NotTakenOverException(owner);
      }
      var _ = state.records().load();
      if (!owner.equals(ProcessIdentity.NONE) && !state.admitsDeath(owner, System.nanoTime())) {
        logLosses(state);
        throw new FsException(
            Errno.EIO,
            "the daemon has died "
                + MountState.DEATHS_MAX
                + " times within a minute; find the cause in the logs, and mount again");
      }
      return new DeadPredecessor(descriptors.device(), state, owner);
    } catch (FsException e) {
      abandon(descriptors, supervision);
      throw e;
    }
  }

  private static void logLosses(MountState state) {
    for (StateRecord record : state.records().load()) {
      switch (record) {
        case StateRecord.Dirty dirty ->
            LOG.error("not saved: the last changes of inode {}", dirty.inode());
        case StateRecord.UnsavedLine line -> LOG.error("not saved: {}", line.text());
        default -> {}
      }
    }
  }

  private static void abandon(Descriptors descriptors, Supervision supervision) {
    DescriptorStore store = supervision.store();
    if (store != null) {
      store.drop(descriptors);
    }
    descriptors.close();
    supervision.invocation().reportEnd();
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
