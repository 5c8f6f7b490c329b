package io.distfs.mount.takeover;

import io.distfs.client.call.Waiting;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.libc.DescriptorSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts connections of root and of this user, each on a thread of its own. Thread-safe. */
final class MessageListener implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MessageListener.class);
  private static final int CONNECTIONS_MAX = 64;
  private static final Duration FAILURE_PAUSE = Duration.ofSeconds(1);

  private final Path path;
  private final DescriptorSocket socket;
  private final Object fileKey;
  private final Semaphore connections = new Semaphore(CONNECTIONS_MAX);
  private final AtomicBoolean isClosed = new AtomicBoolean();

  MessageListener(Path path) throws IOException {
    this.path = path;
    this.socket = DescriptorSocket.listen(path);
    this.fileKey = Files.getAttribute(path, "fileKey");
  }

  /** An FsException of the handler goes to the peer as a refusal. */
  void start(String peer, Consumer<MessageChannel> handler) {
    Thread _ =
        Thread.ofPlatform().daemon().name("distfs-listener").start(() -> acceptAll(peer, handler));
  }

  private void acceptAll(String peer, Consumer<MessageChannel> handler) {
    try (socket) {
      while (true) {
        connections.acquireUninterruptibly();
        try {
          MessageChannel channel = new MessageChannel(socket.accept(), peer);
          Thread _ =
              Thread.ofPlatform()
                  .daemon()
                  .name("distfs-take-over")
                  .start(() -> serve(channel, handler));
        } catch (FsException e) {
          if (isClosed.get()) {
            return;
          }
          connections.release();
          LOG.warn("{} accepts no connection: {}", path, e.getMessage());
          Waiting.pause(FAILURE_PAUSE);
        }
      }
    }
  }

  private void serve(MessageChannel channel, Consumer<MessageChannel> handler) {
    try {
      if (channel.socket().peer().uid() != Accounts.ROOT) {
        channel.requireSameUser();
      }
      handler.accept(channel);
    } catch (FsException e) {
      LOG.warn("a request at {} failed: {}", path, e.detail());
      channel.sendIfConnected(Message.refusal(e.detail()));
    } finally {
      channel.close();
      connections.release();
    }
  }

  /** Leaves the path alone if it is another listener's by now. */
  @Override
  public void close() {
    if (isClosed.getAndSet(true)) {
      return;
    }
    try {
      if (fileKey.equals(Files.getAttribute(path, "fileKey"))) {
        Files.delete(path);
      }
    } catch (IOException e) {
      LOG.debug("{} was not removed", path, e);
    }
    socket.shutDown();
  }
}
