package io.distfs.csi.rpc;

import static io.distfs.shared.libc.DescriptorSocket.PATH_BYTES_MAX;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileType;
import io.grpc.BindableService;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A Unix socket that serves gRPC for as long as the process lives. */
public record Endpoint(Path socket) {
  private static final Logger LOG = LoggerFactory.getLogger(Endpoint.class);
  private static final String SCHEME = "unix://";

  private static final int REQUEST_BYTES_MAX = 256 << 10;

  /** From {@code unix://PATH}; EINVAL. */
  public static Endpoint parse(String text) {
    if (!text.startsWith(SCHEME) || text.equals(SCHEME)) {
      throw new FsException(Errno.EINVAL, "'" + text + "' is not of the form unix://PATH");
    }
    return new Endpoint(Path.of(text.substring(SCHEME.length())).toAbsolutePath());
  }

  /** Serves on other threads. It replaces the socket of a dead process, and nothing else. */
  public void serve(BindableService... services) throws IOException {
    if (socket.toString().getBytes(StandardCharsets.UTF_8).length > PATH_BYTES_MAX) {
      throw new IOException(
          "%s is too long for a socket; the limit is %d bytes".formatted(socket, PATH_BYTES_MAX));
    }
    Files.createDirectories(Objects.requireNonNullElse(socket.getParent(), socket));
    removeStale();
    var loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new DomainSocketAddress(socket.toString()))
            .channelType(EpollServerDomainSocketChannel.class)
            .bossEventLoopGroup(loop)
            .workerEventLoopGroup(loop)
            .maxInboundMessageSize(REQUEST_BYTES_MAX)
            .executor(Executors.newVirtualThreadPerTaskExecutor());
    Stream.of(services).forEach(builder::addService);
    builder.build().start();
    LOG.info("listening at {}", socket);
  }

  private void removeStale() throws IOException {
    if (!Files.exists(socket, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    if (FileType.ofMode((int) Files.getAttribute(socket, "unix:mode", LinkOption.NOFOLLOW_LINKS))
        != FileType.SOCKET) {
      throw new IOException(socket + " exists and is not a socket; choose another path");
    }
    try (var _ = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      throw new IOException("another process listens at " + socket);
    } catch (ConnectException _) {
      Files.delete(socket);
    }
  }
}
