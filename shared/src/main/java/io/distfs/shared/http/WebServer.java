package io.distfs.shared.http;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A read-only HTTP server with fixed routes, on a thread of its own. Thread-safe. */
public final class WebServer implements AutoCloseable {
  static final int CONNECTIONS_MAX = 64;

  private static final Logger LOG = LoggerFactory.getLogger(WebServer.class);
  private static final int REQUEST_BYTES_MAX = 8 << 10;
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(10);
  private static final long STOP_MILLIS_MAX = 2_000;

  private final InetAddress host;
  private final Supplier<Map<String, Route>> routes;
  private final Duration requestLimit;
  private final EventLoopGroup loop;

  /** The oldest first. Confined to the event loop. */
  private final Map<Channel, WebConnection> connections = new LinkedHashMap<>();

  private final Semaphore workers = new Semaphore(CONNECTIONS_MAX);
  private final String url;
  private final Channel listener;
  private volatile AccessPolicy policy;

  WebServer(HttpSettings settings, Supplier<Map<String, Route>> routes, Duration requestLimit) {
    this.host = resolve(settings.address());
    this.policy = new AccessPolicy(settings, host.isLoopbackAddress());
    this.routes = routes;
    this.requestLimit = requestLimit;
    this.url = settings.url();
    this.loop =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("distfs-http", true), NioIoHandler.newFactory());
    this.listener = listen(settings.address());
  }

  /**
   * Starts listening.
   *
   * @param settings null if HTTP is off
   * @param routes by path; not copied, so a concurrent map may gain routes later
   * @return null if HTTP is off, or an automatic port is busy
   * @throws FsException EINVAL for unsafe or unusable settings, ENXIO if a chosen address cannot be
   *     bound
   */
  public static @Nullable WebServer start(
      @Nullable HttpSettings settings, Map<String, Route> routes) {
    return start(settings, () -> routes);
  }

  /** As {@link #start(HttpSettings, Map)}, with routes that are looked up for each connection. */
  public static @Nullable WebServer start(
      @Nullable HttpSettings settings, Supplier<Map<String, Route>> routes) {
    if (settings == null) {
      return null;
    }
    try {
      return new WebServer(settings, routes, REQUEST_LIMIT);
    } catch (FsException e) {
      if (e.errno() != Errno.ENXIO || !settings.isAutomatic()) {
        throw e;
      }
      LOG.warn("continuing without HTTP: {}", e.detail());
      return null;
    }
  }

  /** Throws what {@link #start} would, except that it does not try the port. */
  public static void check(HttpSettings settings) {
    var _ = new AccessPolicy(settings, resolve(settings.address()).isLoopbackAddress());
  }

  private static InetAddress resolve(HostPort address) {
    try {
      return InetAddress.getAllByName(address.host())[0];
    } catch (UnknownHostException e) {
      throw new FsException(Errno.ENXIO, "cannot serve HTTP on " + address + ": unknown host", e);
    }
  }

  private Channel listen(HostPort address) {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    accept(channel);
                  }
                })
            .bind(host, address.port())
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      stopLoop();
      throw new FsException(
          Errno.ENXIO,
          "cannot serve HTTP on %s (%s): set 'http' to another address, or to off"
              .formatted(address, Reasons.of(bound.cause())),
          bound.cause());
    }
    LOG.info("serving {}", url);
    return bound.channel();
  }

  private void accept(Channel channel) {
    if (connections.size() >= CONNECTIONS_MAX && !closeOldestIdle()) {
      var _ = channel.close();
      return;
    }
    var deadline =
        channel
            .eventLoop()
            .schedule(
                () -> {
                  var _ = channel.close();
                },
                requestLimit.toMillis(),
                TimeUnit.MILLISECONDS);
    channel
        .closeFuture()
        .addListener(
            _ -> {
              deadline.cancel(false);
              connections.remove(channel);
            });
    AccessPolicy now = policy;
    WebConnection connection = new WebConnection(now, routes.get(), workers);
    connections.put(channel, connection);
    SslContext tls = now.tls();
    if (tls != null) {
      channel.pipeline().addLast(tls.newHandler(channel.alloc()));
    }
    channel
        .pipeline()
        .addLast(
            new HttpServerCodec(REQUEST_BYTES_MAX, REQUEST_BYTES_MAX, REQUEST_BYTES_MAX),
            connection);
  }

  /** Connections that send nothing need no token, and must not keep a health probe out. */
  private boolean closeOldestIdle() {
    Optional<Channel> idle =
        connections.entrySet().stream()
            .filter(entry -> !entry.getValue().hasRequest())
            .map(Map.Entry::getKey)
            .findFirst();
    idle.ifPresent(
        channel -> {
          connections.remove(channel);
          var _ = channel.close();
        });
    return idle.isPresent();
  }

  /**
   * Reads token and certificate again, for new connections. The address stays, also if it is off
   * now.
   *
   * @throws FsException EINVAL, and nothing has changed
   */
  public void reload(@Nullable HttpSettings settings) {
    if (settings != null) {
      policy = new AccessPolicy(settings, host.isLoopbackAddress());
    }
  }

  /** The address of the root page. */
  public String url() {
    return url;
  }

  @Override
  public void close() {
    // Stopping the loop alone does not always free the port.
    if (listener.isOpen()) {
      listener.close().awaitUninterruptibly(STOP_MILLIS_MAX);
    }
    stopLoop();
  }

  private void stopLoop() {
    loop.shutdownGracefully(0, STOP_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .awaitUninterruptibly(STOP_MILLIS_MAX);
  }
}
