package io.distfs.shared.transport;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.libc.DescriptorSocket;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Takes requests over a Unix socket in a folder that only its owner and root can enter: who gets
 * there may change the cluster. The frames are those of TCP. Thread-safe.
 */
public final class AdminSocket implements AutoCloseable {

  private static final long HELD_BYTES_MAX = 16L << 20;
  private static final long STOP_MILLIS_MAX = 1_000;

  private final Path path;
  private final EventLoopGroup loop;
  private final Channel listener;

  private AdminSocket(Path path, EventLoopGroup loop, Channel listener) {
    this.path = path;
    this.loop = loop;
    this.listener = listener;
  }

  /** Whether a socket can have this path. */
  public static boolean fits(Path path) {
    return path.toString().getBytes(StandardCharsets.UTF_8).length
        <= DescriptorSocket.PATH_BYTES_MAX;
  }

  /**
   * Listens from now on. A socket that a process left behind is replaced: the caller holds the
   * folder.
   *
   * @param handlers may block, for a short time: there is a thread for them alone
   * @throws FsException EIO if there can be no socket
   */
  public static AdminSocket bind(
      Path path, Identity identity, Map<MessageKind, RequestHandler> handlers) {
    Reception reception = Reception.of(identity, handlers);
    Budgets budgets = Budgets.of(HELD_BYTES_MAX);
    RejectedFrames rejected = new RejectedFrames();
    EventLoopGroup loop =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("distfs-admin", true), NioIoHandler.newFactory());
    try {
      boolean _ = Files.deleteIfExists(path);
      ChannelFuture bound =
          new ServerBootstrap()
              .group(loop)
              .channel(NioServerDomainSocketChannel.class)
              .childHandler(
                  new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                      FrameDecoder decoder = new FrameDecoder(rejected);
                      channel
                          .pipeline()
                          .addLast(
                              decoder,
                              new ServerConnection(reception, budgets, decoder, null, null));
                    }
                  })
              .bind(UnixDomainSocketAddress.of(path))
              .awaitUninterruptibly();
      if (!bound.isSuccess()) {
        throw new IOException(bound.cause());
      }
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
      return new AdminSocket(path, loop, bound.channel());
    } catch (IOException e) {
      stop(loop);
      throw new FsException(Errno.EIO, "no admin socket " + path + ": " + Reasons.of(e), e);
    }
  }

  /** Where it is. */
  public Path path() {
    return path;
  }

  private static void stop(EventLoopGroup loop) {
    loop.shutdownGracefully(0, STOP_MILLIS_MAX, TimeUnit.MILLISECONDS).awaitUninterruptibly();
  }

  /** Closes all connections, too. */
  @Override
  public void close() {
    listener.close().awaitUninterruptibly();
    stop(loop);
  }
}
