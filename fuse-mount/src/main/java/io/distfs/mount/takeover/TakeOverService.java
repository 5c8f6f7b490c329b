package io.distfs.mount.takeover;

import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.mount.point.ChildProcess;
import io.distfs.mount.state.ProcessIdentity;
import io.distfs.shared.ProductVersion;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.libc.DescriptorSocket;
import io.distfs.shared.mount.LocalMount;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The daemon's side of a take-over, one at a time. Thread-safe. */
public final class TakeOverService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TakeOverService.class);
  private static final Duration EXIT_MAX = Duration.ofSeconds(1);
  private static final Duration IDLE_POLL = Duration.ofSeconds(1);

  private final Tenure tenure;
  private final MessageListener listener;
  private final Runnable release;
  private final Runnable exit;
  private final Semaphore turn = new Semaphore(1);

  /** The process that has become the daemon. */
  private record Successor(ProcessIdentity identity, String version) {}

  /**
   * Listens from now on.
   *
   * @param release frees the ports and sockets that a successor needs
   * @param exit ends this process
   */
  public TakeOverService(String device, Tenure tenure, Runnable release, Runnable exit)
      throws IOException {
    this.tenure = tenure;
    this.release = release;
    this.exit = exit;
    this.listener = new MessageListener(socket(device, Accounts.own()));
    listener.start("the successor", this::serve);
  }

  static Path socket(String device, int owner) {
    return Path.of(LocalMount.controlSocket(device, owner) + ".takeover");
  }

  private void serve(MessageChannel caller) {
    Message request = caller.receive(MessageChannel.STEP_MAX);
    TransferableMount mount = tenure.transferable();
    if (!turn.tryAcquire()) {
      throw new FsException(Errno.EBUSY, "another take-over is in progress");
    }
    try {
      Deadline deadline = Deadline.in(ClientClock.system(), Duration.ofMillis(request.number()));
      switch (request.kind()) {
        case UPGRADE -> upgrade(caller, request.text(), deadline);
        case HELLO -> {
          caller.requireSameUser();
          Successor successor = handOver(caller, request, deadline, _ -> {});
          boolean serves = finish(caller, successor).kind() == Message.Kind.SERVING;
          if (serves && tenure.supervision().idlesAfterTakeOver()) {
            mount.device().leave();
            // If the successor is withdrawn, as by a rollback, the supervisor has to restart this
            // one.
            while (successor.identity().isAlive()) {
              Waiting.pause(IDLE_POLL);
            }
          }
          exit.run();
        }
        default -> throw caller.unexpected(request);
      }
    } finally {
      turn.release();
    }
  }

  private void upgrade(MessageChannel command, String launcher, Deadline deadline) {
    DescriptorSocket.Pair sockets = DescriptorSocket.pair(DescriptorSocket.Type.PACKETS);
    try (MessageChannel channel = new MessageChannel(sockets.ours(), "the successor")) {
      ChildProcess child;
      try (DescriptorSocket theirs = sockets.theirs()) {
        child = tenure.supervision().spawnSuccessor(launcher, theirs);
      }
      Successor successor;
      try {
        successor =
            handOver(
                channel,
                channel.expect(Message.Kind.HELLO, deadline.left()),
                deadline,
                tenure.supervision()::replacedBy);
      } catch (FsException e) {
        throw reap(child, e);
      }

      command.sendIfConnected(finish(channel, successor));
      exit.run();
    }
  }

  /** Kills a successor that has failed, and adds its exit status if it has given no cause. */
  private static FsException reap(ChildProcess child, FsException failure) {
    OptionalInt status = child.await(failure.errno() == Errno.EHOSTDOWN ? EXIT_MAX : Duration.ZERO);
    if (status.isEmpty()) {
      var _ = child.await(MessageChannel.STEP_MAX);
      return failure;
    }
    return new FsException(
        failure.errno(), failure.detail() + " with status " + status.getAsInt(), failure);
  }

  private Successor handOver(
      MessageChannel channel,
      Message hello,
      Deadline deadline,
      Consumer<ProcessIdentity> onCommit) {
    channel.send(
        new Message(
            Message.Kind.OFFER,
            deadline.left().toMillis(),
            "",
            tenure.transferable().descriptors()));
    var identity =
        new ProcessIdentity(
            channel.expect(Message.Kind.PREPARED, deadline.left().plus(EXIT_MAX)).number());
    tenure.handOver(channel, identity, deadline, () -> onCommit.accept(identity));
    return new Successor(identity, hello.text());
  }

  /**
   * After the commit. The watchdog stays until the successor has its own. Returns the result for
   * the user.
   */
  private Message finish(MessageChannel channel, Successor successor) {
    channel.sendIfConnected(new Message(Message.Kind.DONE));
    tenure.transferable().client().leave();
    close();
    release.run();
    channel.sendIfConnected(new Message(Message.Kind.RELEASED));
    try {
      long files =
          channel.expect(Message.Kind.SERVING, MessageChannel.STEP_MAX.multipliedBy(3)).number();
      tenure.dismissWatchdog();
      String result =
          "%s (pid %d) took over from %s (pid %d), %d open file%s"
              .formatted(
                  successor.version,
                  successor.identity.pid(),
                  ProductVersion.number(),
                  ProcessHandle.current().pid(),
                  files,
                  files == 1 ? "" : "s");
      LOG.info("{}", result);
      return new Message(Message.Kind.SERVING, files, result);
    } catch (FsException e) {
      LOG.error("the mount is handed over, but {}", e.detail());
      return new Message(Message.Kind.DONE, 0, e.detail());
    }
  }

  @Override
  public void close() {
    listener.close();
  }
}
