package io.distfs.shared.transport;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.key.KeyId;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Opens channels to one address on one event loop; thread-safe. */
final class Connector {
  private static final int CONNECT_MILLIS_MAX = 2_000;

  /** Shorter than for the next attempts, so that callers soon learn of a paused server. */
  private static final long FIRST_HANDSHAKE_MILLIS_MAX = 4_000;

  private final HostPort to;
  private final EventLoops loops;
  private final EventLoop loop;
  private final RejectedFrames rejected;
  private final Supplier<Identity> identity;
  private final Greeter.Agreement agreement;
  private final ServerTrust trust;
  private final @Nullable String from;
  private final Supplier<Remote> remotes;
  private final TlsPolicy policy;

  /** Of the last attempt. Confined to the event loop. */
  private boolean hasHandshakeTimedOut;

  /** What connections to other machines need. */
  record Remote(Tls tls, Predicate<KeyId> isServer) {}

  /**
   * The parts of a client that all its connections share.
   *
   * @param from host whose address they come from; null for what the system chooses
   * @param remotes asked whenever another machine is to be reached; may block, and throw an
   *     FsException with what to do
   */
  record Shared(
      EventLoops loops,
      RejectedFrames rejected,
      Supplier<Identity> identity,
      Greeter.Agreement agreement,
      ServerTrust trust,
      @Nullable String from,
      Supplier<Remote> remotes,
      TlsPolicy policy) {}

  Connector(HostPort to, EventLoop loop, Shared shared) {
    this.to = to;
    this.loop = loop;
    this.loops = shared.loops();
    this.rejected = shared.rejected();
    this.identity = shared.identity();
    this.agreement = shared.agreement();
    this.trust = shared.trust();
    this.from = shared.from();
    this.remotes = shared.remotes();
    this.policy = shared.policy();
  }

  /**
   * Opens a channel and greets; the listener is called on the event loop. Names are resolved on a
   * virtual thread each time, because resolving may block and addresses may change.
   *
   * <p>Whatever goes wrong on the way, the listener hears of it: nobody would ever try again else.
   */
  void open(Greeter.Listener listener) {
    try {
      Thread.ofVirtual().name("distfs-resolve-" + to).start(() -> resolve(listener));
    } catch (RuntimeException | Error e) { // such as "unable to create native thread"
      end(listener, e);
    }
  }

  private void end(Greeter.Listener listener, Throwable cause) {
    String words = Reasons.of(cause);
    String reason = words.contains("Connection refused") ? "connection refused" : words;
    FsException failure = new FsException(Errno.EHOSTDOWN, to + ": " + reason, cause);
    if (loop.inEventLoop()) {
      listener.ended(failure);
    } else {
      loop.execute(() -> listener.ended(failure));
    }
  }

  private void resolve(Greeter.Listener listener) {
    try {
      InetAddress host = nearest(InetAddress.getByName(to.host()));
      Remote remote = policy.isHere(host) ? null : remotes.get();
      SocketAddress source = source(host);
      loop.execute(() -> begin(new InetSocketAddress(host, to.port()), source, remote, listener));
    } catch (UnknownHostException e) {
      FsException failure = new FsException(Errno.EHOSTDOWN, to + ": unknown host", e);
      loop.execute(() -> listener.ended(failure));
    } catch (RejectedExecutionException e) {
      listener.ended(new FsException(Errno.EHOSTDOWN, "the client is closed", e));
    } catch (IOException | RuntimeException | Error e) {
      end(listener, e);
    }
  }

  /** A server listens on loopback too: who is on its machine reaches it there, without a key. */
  private static InetAddress nearest(InetAddress host) throws SocketException {
    boolean isOurs =
        host.isAnyLocalAddress()
            || (!host.isLoopbackAddress() && NetworkInterface.getByInetAddress(host) != null);
    return isOurs ? InetAddress.getLoopbackAddress() : host;
  }

  /**
   * Any port; null where IPv4 is to reach IPv6 or another machine's address this one, or the
   * reverse.
   */
  private @Nullable SocketAddress source(InetAddress target) throws UnknownHostException {
    InetAddress own = from == null ? null : InetAddress.getByName(from);
    return own == null
            || own.getClass() != target.getClass()
            || own.isLoopbackAddress() != target.isLoopbackAddress()
        ? null
        : new InetSocketAddress(own, 0);
  }

  private void begin(
      InetSocketAddress address,
      @Nullable SocketAddress source,
      @Nullable Remote remote,
      Greeter.Listener listener) {
    try {
      connect(address, source, remote, listener);
    } catch (RuntimeException | Error e) {
      end(listener, e);
    }
  }

  private void connect(
      InetSocketAddress address,
      @Nullable SocketAddress source,
      @Nullable Remote remote,
      Greeter.Listener listener) {
    ChannelFuture connected =
        new Bootstrap()
            .group(loop)
            .channel(loops.clientChannel())
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    SocketOptions.apply(channel, loops.isEpoll());
                    if (remote == null) {
                      equip(channel, listener);
                    } else {
                      equipRemote(channel, remote, listener);
                    }
                  }
                })
            .connect(address, source);
    connected.addListener(
        done -> {
          if (!done.isSuccess()) {
            end(listener, done.cause()); // told on another thread where there is no file descriptor
          } else {
            listener.accepted();
          }
        });
  }

  private void equip(Channel channel, Greeter.Listener listener) {
    channel
        .pipeline()
        .addLast(
            new FlushConsolidationHandler(SocketOptions.FLUSHES_JOINED_MAX, true),
            new FrameDecoder(rejected),
            new Greeter(identity.get(), agreement, trust.owners(), listener));
  }

  private void equipRemote(Channel channel, Remote other, Greeter.Listener listener) {
    SslHandler tls = other.tls().handler(channel.alloc());
    if (!hasHandshakeTimedOut) {
      tls.setHandshakeTimeoutMillis(FIRST_HANDSHAKE_MILLIS_MAX);
    }
    tls.handshakeFuture()
        .addListener(
            done -> hasHandshakeTimedOut = done.cause() instanceof SslHandshakeTimeoutException);
    channel
        .pipeline()
        .addLast(
            tls,
            new PacedWriter(),
            new FlushConsolidationHandler(SocketOptions.FLUSHES_JOINED_MAX, true),
            new ServerKeyCheck(to, other.isServer()),
            new FrameDecoder(rejected, (context, head) -> {}),
            new Greeter(identity.get(), agreement, null, listener));
  }
}
