package io.distfs.mount.takeover;

import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.vfs.ResumableClient;
import io.distfs.mount.state.MountState;
import io.distfs.mount.state.ProcessIdentity;
import io.distfs.shared.ProductVersion;
import io.distfs.shared.error.FsException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A daemon that hands over by consent. It serves until this process is prepared, which keeps the
 * pause short.
 */
record LivePredecessor(MessageChannel daemon, int device, MountState state, Deadline deadline)
    implements Predecessor {
  private static final Logger LOG = LoggerFactory.getLogger(LivePredecessor.class);

  static LivePredecessor greet(MessageChannel daemon, Duration wait) {
    try {
      daemon.requireSameUser();
      daemon.send(new Message(Message.Kind.HELLO, wait.toMillis(), ProductVersion.number()));
      Message offer = daemon.expect(Message.Kind.OFFER, MessageChannel.STEP_MAX);
      Descriptors descriptors = offer.descriptors();
      if (descriptors == null) {
        throw daemon.unexpected(offer);
      }
      return new LivePredecessor(
          daemon,
          descriptors.device(),
          descriptors.openState(),
          Deadline.in(ClientClock.system(), Duration.ofMillis(offer.number())));
    } catch (FsException e) {
      throw new NotTakenOverException(e);
    }
  }

  @Override
  public ResumableClient.Reopened succeed(TransferableMount mount) {
    mount.client().awaitLeader(deadline.left());
    ProcessIdentity self = ProcessIdentity.own();
    daemon.send(new Message(Message.Kind.PREPARED, self.word(), ""));
    var _ = daemon.expect(Message.Kind.QUIESCED, deadline.left().plus(MessageChannel.STEP_MAX));
    long incarnation = state.nextIncarnation();
    ResumableClient.Reopened reopened = mount.inherit(incarnation);
    daemon.send(new Message(Message.Kind.READY));
    try {
      var _ = daemon.expect(Message.Kind.DONE, MessageChannel.STEP_MAX);
    } catch (FsException e) {
      if (!state.owner().equals(self)) {
        throw e;
      }
      LOG.warn("the take-over is committed, but {}", e.detail());
    }
    state.begin(incarnation);
    return reopened;
  }

  @Override
  public void awaitRelease() {
    try {
      var _ = daemon.expect(Message.Kind.RELEASED, MessageChannel.STEP_MAX);
    } catch (FsException e) {
      LOG.warn("the old daemon may still have its sockets: {}", e.detail());
    }
  }

  @Override
  public void confirm(int openFiles) {
    daemon.sendIfConnected(new Message(Message.Kind.SERVING, openFiles, ""));
    daemon.close();
  }
}
