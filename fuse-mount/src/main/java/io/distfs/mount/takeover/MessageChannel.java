package io.distfs.mount.takeover;

import io.distfs.mount.state.ProcessIdentity;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.libc.DescriptorSocket;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection for {@link Message}s. A failure is an FsException that names the peer. Confined to
 * one thread.
 *
 * @param peer what the other end is, such as "the successor"
 */
record MessageChannel(DescriptorSocket socket, String peer) implements AutoCloseable {
  /** For a step that waits for no server. */
  static final Duration STEP_MAX = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(MessageChannel.class);

  /** Null if no live process listens there. A killed one that is stuck still has its socket. */
  static @Nullable MessageChannel connect(Path path, String peer) {
    DescriptorSocket socket;
    try {
      socket = DescriptorSocket.connect(DescriptorSocket.Type.PACKETS, path.toString());
    } catch (FsException e) {
      if (e.errno() == Errno.EACCES || e.errno() == Errno.ENAMETOOLONG) {
        throw new FsException(
            e.errno(), "cannot reach %s at %s: %s".formatted(peer, path, e.errno().words()), e);
      }
      LOG.debug("{} does not listen at {}", peer, path, e);
      return null;
    }
    int pid = socket.peer().pid();
    if (pid != 0 && !ProcessIdentity.of(pid).isAlive()) {
      socket.close();
      return null;
    }
    return new MessageChannel(socket, peer);
  }

  /** The descriptors give full control of the mount, and the state is trusted like code. EACCES. */
  void requireSameUser() {
    if (socket.peer().uid() != Accounts.own()) {
      throw new FsException(Errno.EACCES, peer + " runs as another user, " + socket.peer().uid());
    }
  }

  void send(Message message) {
    try {
      message.sendTo(socket);
    } catch (FsException e) {
      throw gone(e);
    }
  }

  /** For a last word, which the peer may not wait for. */
  void sendIfConnected(Message message) {
    try {
      send(message);
    } catch (FsException e) {
      LOG.debug("{} was not delivered: {}", message.kind(), e.getMessage());
    }
  }

  /** The next message. A refusal is thrown, with its cause. */
  Message receive(Duration limit) {
    if (!socket.isReadable(limit)) {
      throw new FsException(Errno.ETIMEDOUT, peer + " did not respond in time");
    }
    DescriptorSocket.Packet packet;
    try {
      packet = socket.receive();
    } catch (FsException e) {
      throw gone(e);
    }
    if (!packet.bytes().hasRemaining()) {
      throw new FsException(Errno.EHOSTDOWN, peer + " has exited");
    }
    Message message = Message.of(packet);
    if (message.kind() == Message.Kind.REFUSED) {
      throw new FsException(Errno.EBUSY, message.text());
    }
    return message;
  }

  /** As {@link #receive}; EPROTO for another kind. */
  Message expect(Message.Kind kind, Duration limit) {
    Message message = receive(limit);
    if (message.kind() != kind) {
      throw unexpected(message);
    }
    return message;
  }

  FsException unexpected(Message message) {
    return new FsException(Errno.EPROTO, peer + " sent " + message.kind() + " out of turn");
  }

  private FsException gone(FsException cause) {
    return new FsException(Errno.EHOSTDOWN, peer + " has exited", cause);
  }

  @Override
  public void close() {
    socket.close();
  }
}
