package io.distfs.shared.transport;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Makes any number of {@link AdminCall}s on one event loop, each over its own connection.
 * Thread-safe.
 */
public final class AdminCaller implements AutoCloseable {
  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("distfs-admin-call", true), NioIoHandler.newFactory());

  /** As {@link AdminCall#ask}, with payloads. */
  public AdminCall.Response call(
      Path socket, MessageKind kind, ByteBuffer header, ByteBuffer payload, Duration limit) {
    return new AdminCall(kind, header, payload).run(loop, socket, limit);
  }

  @Override
  public void close() {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
