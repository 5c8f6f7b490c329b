package io.distfs.shared.transport;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.key.KeyDirectory;
import io.distfs.shared.key.KeyQuota;
import io.distfs.shared.sizing.Hardware;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Listens on one address, and on this machine's own where that is another, and hands requests to
 * handlers by their kind. Thread-safe.
 *
 * <p>Handlers run on event loops: they must not block. A connection whose requests are not answered
 * fast enough, or whose payloads are not released, is not read from until they are; see {@link
 * ServerConnection}.
 */
public final class TransportServer implements Listener {
  /** Connections at a time; further ones are closed at once. */
  public static final int CONNECTIONS_MAX = 8192;

  private static final int BACKLOG = 1024;

  private final EventLoops loops;

  /** Encrypting block data must not delay heartbeats and metadata. Null on a small machine. */
  private final @Nullable EventLoops bulkLoops;

  private final Budgets budgets;
  private final RejectedFrames rejected = new RejectedFrames();
  private final AtomicInteger connections = new AtomicInteger();

  /**
   * All open connections; one that is added after {@link #close} is closed at once. An event loop
   * that ends does not close a channel that was registered while it did: its peer would wait for
   * answers for ever, as long as this process lives.
   */
  private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

  private final HostPort address;
  private final boolean checksOwners;
  private final @Nullable Supplier<SecretCheck> secretChecks;
  private final TlsPolicy policy;
  private final @Nullable Remote remote;
  private final ChannelGroup listeners = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

  /** What connections from other machines need. */
  private record Remote(Tls tls, KeyDirectory known, Strangers strangers, KeyQuota readOnly) {}

  /**
   * How to listen.
   *
   * @param beyondLoopback allows addresses that other machines reach though there is no key; peers
   *     are not authenticated
   * @param threads event loops for block data, 1..64; above 2, other connections get further ones
   * @param otherUsers of this machine; those of others are let in by whoever listens beyond
   *     loopback
   * @param tls lets in other machines by their keys; null for none
   * @param local null to know local clients by their user ID alone
   */
  public record Settings(
      HostPort listen,
      boolean beyondLoopback,
      int threads,
      OtherUsers otherUsers,
      @Nullable ServerTls tls,
      @Nullable LocalAccess local) {
    private static final int THREADS_MAX = 64;

    public Settings {
      if (threads < 1 || threads > THREADS_MAX) {
        throw new FsException(Errno.EINVAL, threads + " event loops, want 1.." + THREADS_MAX);
      }
    }

    /** Without a local secret. */
    public Settings(
        HostPort listen,
        boolean beyondLoopback,
        int threads,
        OtherUsers otherUsers,
        @Nullable ServerTls tls) {
      this(listen, beyondLoopback, threads, otherUsers, tls, null);
    }

    /** The same with a local secret. */
    public Settings with(LocalAccess access) {
      return new Settings(listen, beyondLoopback, threads, otherUsers, tls, access);
    }

    /** Without a key. */
    public Settings(HostPort listen, boolean beyondLoopback, int threads, OtherUsers otherUsers) {
      this(listen, beyondLoopback, threads, otherUsers, null);
    }

    /** Loopback only, for root and the server's own account. */
    public static Settings of(HostPort listen) {
      return of(listen, OtherUsers.REFUSED);
    }

    /** Loopback only. */
    public static Settings of(HostPort listen, OtherUsers otherUsers) {
      return of(listen, otherUsers, null);
    }

    /** With the event loops for this machine; loopback only where there is no key. */
    public static Settings of(HostPort listen, OtherUsers otherUsers, @Nullable ServerTls tls) {
      return new Settings(listen, false, Hardware.sizes().serverEventLoops(), otherUsers, tls);
    }
  }

  private volatile Reception reception;

  TransportServer(Settings settings, Reception reception, TlsPolicy policy, Budgets budgets) {
    this.budgets = budgets;
    this.reception = reception;
    this.address = settings.listen();
    this.policy = policy;
    ServerTls tls = settings.tls();
    this.checksOwners =
        settings.otherUsers() == OtherUsers.REFUSED && (tls != null || !settings.beyondLoopback());
    LocalAccess local = settings.local();
    this.secretChecks = checksOwners && local != null ? secretChecks(local) : null;
    InetAddress host = resolve(settings);
    this.remote =
        tls == null
            ? null
            : new Remote(
                Tls.server(tls.own(), policy.engine().get()),
                tls.known(),
                new Strangers(tls.servers()),
                new KeyQuota(policy.readOnlyConnectionsMax(), CONNECTIONS_MAX / 4 * 3));
    int threads = settings.threads();
    boolean isShared = threads <= EventLoops.SHARED_THREADS_MAX;
    this.loops = new EventLoops("distfs-server-net", isShared ? threads : Math.max(2, threads / 4));
    this.bulkLoops = isShared ? null : new EventLoops("distfs-server-bulk", threads);
    listen(host);
    if (tls != null && !host.isLoopbackAddress() && !host.isAnyLocalAddress()) {
      listen(InetAddress.getLoopbackAddress());
    }
  }

  private static Supplier<SecretCheck> secretChecks(LocalAccess local) {
    LocalSecret secret = new LocalSecret(local.directory());
    return () -> new SecretCheck(secret, local.requiresProof());
  }

  /**
   * Listens from now on.
   *
   * @param identity what the HELLO says of this server
   * @param handlers who takes which kind; a kind without one is answered EOPNOTSUPP
   * @throws FsException EACCES beyond loopback without leave, EHOSTDOWN for an unknown host, ENXIO
   *     if the address cannot be had: its port is in use, or it is not this machine's
   */
  public static TransportServer bind(
      Settings settings, Identity identity, Map<MessageKind, RequestHandler> handlers) {
    return bind(settings, Reception.of(identity, handlers));
  }

  /** As {@link #bind(Settings, Identity, Map)}, saying more of this server. */
  public static TransportServer bind(Settings settings, Reception reception) {
    return bind(settings, reception, TlsPolicy.PRODUCT);
  }

  static TransportServer bind(Settings settings, Reception reception, TlsPolicy policy) {
    return new TransportServer(settings, reception, policy, Budgets.ofThisProcess());
  }

  @Override
  public void receive(Reception next) {
    reception = next;
    open.disconnect().awaitUninterruptibly(); // unlike close(), it lets others in afterwards
  }

  private void listen(InetAddress host) {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loops.group())
            .channel(loops.serverChannel())
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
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
      closeLoops(); // with what listens already
      HostPort wanted =
          listeners.isEmpty() ? address : new HostPort(host.getHostAddress(), address.port());
      throw cannotListen(wanted, bound.cause());
    }
    listeners.add(bound.channel());
  }

  /** Fails as {@link #bind} would for an address that cannot be had, but accepts no connection. */
  public static void requireFree(InetAddress host, HostPort address) {
    try (Socket probe = new Socket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(host, address.port()));
    } catch (IOException e) {
      throw cannotListen(address, e);
    }
  }

  private static FsException cannotListen(HostPort address, Throwable cause) {
    return new FsException(
        Errno.ENXIO, "cannot listen on " + address + ": " + remedy(address.port(), cause), cause);
  }

  private static String remedy(int port, Throwable cause) {
    String why = Reasons.of(cause);
    return why.contains("in use")
        ? ("port %d is in use by another program (see 'ss -ltnp sport = :%1$d'): stop"
                + " it, or change 'listen' in server.yaml")
            .formatted(port)
        : why;
  }

  private void accept(Channel channel) {
    channel.closeFuture().addListener(closed -> connections.decrementAndGet());
    if (connections.incrementAndGet() > CONNECTIONS_MAX) {
      var _ = channel.close();
      return;
    }
    open.add(channel);
    SocketOptions.apply(channel, loops.isEpoll());
    InetSocketAddress from = (InetSocketAddress) channel.remoteAddress();
    if (remote != null && !policy.isHere(from, (InetSocketAddress) channel.localAddress())) {
      acceptRemote(channel, remote, from.getAddress());
      return;
    }
    FrameDecoder decoder = new FrameDecoder(rejected);
    channel
        .pipeline()
        .addLast(new FlushConsolidationHandler(SocketOptions.FLUSHES_JOINED_MAX, true), decoder);
    if (checksOwners) {
      channel.pipeline().addLast(new OwnerCheck());
    }
    if (secretChecks != null) {
      channel.pipeline().addLast(secretChecks.get());
    }
    channel.pipeline().addLast(connection(decoder, null));
  }

  private ServerConnection connection(FrameDecoder decoder, @Nullable RemotePeer peer) {
    return new ServerConnection(
        reception, budgets, decoder, bulkLoops == null ? null : bulkLoops.group(), peer);
  }

  private void acceptRemote(Channel channel, Remote all, InetAddress from) {
    Strangers.Place place = all.strangers().enter(from);
    if (place == null) {
      var _ = channel.close();
      return;
    }
    channel.closeFuture().addListener(closed -> place.leave());
    RemotePeer peer = new RemotePeer(all.known(), place, all.readOnly(), policy.strangerMillis());
    FrameDecoder decoder = new FrameDecoder(rejected, peer);
    channel
        .pipeline()
        .addLast(
            all.tls().handler(channel.alloc()),
            new PacedWriter(),
            new FlushConsolidationHandler(SocketOptions.FLUSHES_JOINED_MAX, true),
            peer,
            decoder,
            connection(decoder, peer));
  }

  /**
   * The address that {@link #bind} would listen on, without doing so.
   *
   * @throws FsException EACCES beyond loopback without leave, EHOSTDOWN for an unknown host
   */
  public static InetAddress resolve(Settings settings) {
    HostPort listen = settings.listen();
    InetAddress host;
    try {
      host = InetAddress.getByName(listen.host());
    } catch (UnknownHostException e) {
      throw new FsException(Errno.EHOSTDOWN, "cannot listen on " + listen + ": unknown host", e);
    }
    if (!host.isLoopbackAddress() && !settings.beyondLoopback() && settings.tls() == null) {
      throw new FsException(
          Errno.EACCES,
          "refusing to listen on "
              + listen
              + ": peers are not authenticated; listen on 127.0.0.1, or allow it explicitly on a"
              + " network where every machine is trusted");
    }
    return host;
  }

  /** Where it listens. */
  public HostPort address() {
    return address;
  }

  /** Connections closed for what came over them. */
  public RejectedFrames rejectedFrames() {
    return rejected;
  }

  @Override
  public void measureWith(RpcMetrics metrics) {
    metrics.watch(this);
  }

  Budgets budgets() {
    return budgets;
  }

  /** Connections now. */
  public int connections() {
    return connections.get();
  }

  @Override
  public void close() {
    listeners.close().awaitUninterruptibly();
    open.close().awaitUninterruptibly();
    closeLoops();
  }

  private void closeLoops() {
    loops.close();
    if (bulkLoops != null) {
      bulkLoops.close();
    }
  }
}
