package io.distfs.shared.transport;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.sizing.Hardware;
import io.distfs.shared.sizing.Sizes;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests over one connection per (address, lane), made when first needed and again after it
 * broke; block data over {@link BulkConnections}. Thread-safe.
 *
 * <p>A call beyond {@link ClientConnection#CALLS_MAX} in flight or {@link
 * ClientConnection#OUTBOUND_BYTES_MAX} not yet written on its connection ends with EAGAIN at once,
 * nothing sent: callers hold back, nothing is queued without bound. When connecting fails, what
 * waited for it ends with EHOSTDOWN, and so does every call until the next attempt is due (50 ms,
 * doubling to half a second). A server of another cluster or without a common version is EPROTO,
 * with what it wants and has. Futures complete on an event loop: dependents must not block.
 */
public final class NettyRpcClient implements PeerRpc {

  private final Identity identity;
  private final ServerTrust trust;
  private final @Nullable String from;
  private final RemoteAccess remote;
  private final TlsPolicy policy;
  private final AtomicReference<@Nullable ClusterId> cluster;
  private volatile Company company = server -> null;
  private volatile @Nullable RpcMetrics metrics;
  private final EventLoops loops;

  /** The same as {@link #loops} on a small machine. */
  private final EventLoops bulkLoops;

  private final int bulkConnectionsMax;
  private final Map<Target, BulkConnections> bulk = new ConcurrentHashMap<>();

  /**
   * The Raft lane has a loop of its own: an entry goes to all followers at once, which one thread
   * woken once does cheapest, and its callers do more on the loop than others.
   */
  private final EventLoops raftLoop;

  private final RejectedFrames rejected = new RejectedFrames();
  private final Map<Target, ClientConnection> connections = new ConcurrentHashMap<>();
  private final LinkMonitor link = new LinkMonitor();
  private final AtomicBoolean closed = new AtomicBoolean();

  private record Target(HostPort to, Lane lane, int hopsLeft, int index) {
    Target(HostPort to, Lane lane) {
      this(to, lane, 0, 0);
    }
  }

  /**
   * A client with the event loops for this machine.
   *
   * @param trust whose servers it talks to; others' are EHOSTDOWN, with whose they are
   */
  public NettyRpcClient(Identity identity, ServerTrust trust) {
    this(identity, trust, (String) null);
  }

  /**
   * As {@link #NettyRpcClient(Identity, ServerTrust)}, for a server: what stands between two of
   * them, such as a packet filter, tells them apart by their addresses.
   *
   * @param from host whose address the connections come from, where it can reach the other; null
   *     for what the system chooses
   */
  public NettyRpcClient(Identity identity, ServerTrust trust, @Nullable String from) {
    this(identity, trust, from, null);
  }

  /**
   * As {@link #NettyRpcClient(Identity, ServerTrust, String)}, for servers on other machines too.
   *
   * @param tls null to stay on this machine: others are EHOSTDOWN, with what to do
   */
  public NettyRpcClient(
      Identity identity, ServerTrust trust, @Nullable String from, @Nullable ClientTls tls) {
    this(identity, trust, from, tls, TlsPolicy.PRODUCT);
  }

  /**
   * As {@link #NettyRpcClient(Identity, ServerTrust)}, for a program that may need no other
   * machine.
   *
   * @param tls asked whenever another machine is to be reached. May block; throws an FsException
   *     with what to do
   */
  public NettyRpcClient(Identity identity, ServerTrust trust, Supplier<ClientTls> tls) {
    this(identity, trust, null, TlsPolicy.PRODUCT, tls);
  }

  NettyRpcClient(
      Identity identity,
      ServerTrust trust,
      @Nullable String from,
      @Nullable ClientTls tls,
      TlsPolicy policy) {
    this(identity, trust, from, policy, tls == null ? NettyRpcClient::noKey : () -> tls);
  }

  private static ClientTls noKey() {
    throw new FsException(
        Errno.EACCES,
        "a key is needed for a remote server; run 'distfs token mount' on a server to"
            + " get a token for this machine");
  }

  NettyRpcClient(
      Identity identity,
      ServerTrust trust,
      @Nullable String from,
      TlsPolicy policy,
      Supplier<ClientTls> tls) {
    this(identity, trust, from, policy, tls, Hardware.sizes());
  }

  NettyRpcClient(
      Identity identity,
      ServerTrust trust,
      @Nullable String from,
      TlsPolicy policy,
      Supplier<ClientTls> tls,
      Sizes sizes) {
    this.identity = identity;
    this.trust = trust;
    this.from = from;
    this.policy = policy;
    this.remote = new RemoteAccess(tls, policy);
    this.cluster = new AtomicReference<>(identity.cluster());
    this.loops = new EventLoops("distfs-client-net", EventLoops.SHARED_THREADS_MAX);
    this.bulkConnectionsMax = sizes.bulkConnectionsMax();
    this.bulkLoops =
        sizes.clientEventLoops() <= EventLoops.SHARED_THREADS_MAX
            ? loops
            : new EventLoops("distfs-client-bulk", sizes.clientEventLoops());
    this.raftLoop = new EventLoops("distfs-raft-net", 1);
  }

  @Override
  public CompletableFuture<Reply> call(
      HostPort to, Lane lane, MessageKind kind, Outgoing message, Duration deadline) {
    PendingCall call = new PendingCall(kind, message, lane, false);
    submit(to, lane, call, deadline);
    return call.future();
  }

  @Override
  public CompletableFuture<Void> post(
      HostPort to, Lane lane, MessageKind kind, Outgoing message, Duration deadline) {
    PendingCall call = new PendingCall(kind, message, lane, true);
    submit(to, lane, call, deadline);
    return call.future().thenAccept(reply -> {});
  }

  @Override
  public void measureWith(RpcMetrics chosen) {
    chosen.watch(rejected);
    metrics = chosen;
  }

  private void submit(HostPort to, Lane lane, PendingCall call, Duration deadline) {
    call.measureWith(metrics);
    if (closed.get()) {
      call.refuse(new FsException(Errno.EHOSTDOWN, "the client is closed"));
      return;
    }
    ClientConnection chosen =
        lane == Lane.BULK
            ? bulk(to, call.message().flow().hopsLeft()).choose(call)
            : connection(route(to, lane));
    chosen.submit(call, deadline);
  }

  private BulkConnections bulk(HostPort to, int hopsLeft) {
    return bulk.computeIfAbsent(
        new Target(to, Lane.BULK, hopsLeft, 0),
        _ ->
            new BulkConnections(
                bulkConnectionsMax,
                index -> connection(new Target(to, Lane.BULK, hopsLeft, index))));
  }

  private Target route(HostPort to, Lane lane) {
    Target base = new Target(to, lane.base());
    ClientConnection shared = lane == base.lane() ? null : connections.get(base);
    return shared != null && shared.hasBacklog() ? new Target(to, lane) : base;
  }

  @Override
  public LinkMonitor link() {
    return link;
  }

  @Override
  public void resetBackoff() {
    connections.values().forEach(ClientConnection::resetBackoff);
  }

  private ClientConnection connection(Target target) {
    return connections.computeIfAbsent(target, _ -> newConnection(target.to(), target.lane()));
  }

  private ClientConnection newConnection(HostPort to, Lane lane) {
    EventLoops its =
        switch (lane) {
          case CONTROL, CONTROL_EXPRESS -> loops;
          case BULK -> bulkLoops;
          case RAFT, RAFT_EXPRESS -> raftLoop;
        };
    return new ClientConnection(to, lane, shared(its, new Meeting(null), remote::get), link);
  }

  private Connector.Shared shared(
      EventLoops its, Greeter.Agreement agreement, Supplier<Connector.Remote> whom) {
    return new Connector.Shared(
        its, rejected, this::identity, agreement, trust, from, whom, policy);
  }

  @Override
  public CompletableFuture<Greeting> greet(HostPort to) {
    return greet(to, remote::get);
  }

  @Override
  public CompletableFuture<Greeting> greet(HostPort to, KeyId key) {
    return greet(to, () -> new Connector.Remote(remote.get().tls(), key::equals));
  }

  private CompletableFuture<Greeting> greet(HostPort to, Supplier<Connector.Remote> whom) {
    Greet greet = new Greet();
    new Connector(to, loops.next(), shared(loops, new Meeting(greet), whom)).open(greet);
    return greet.told;
  }

  @Override
  public void keepTo(Company chosen) {
    company = chosen;
  }

  /** Judges the answers to a HELLO. */
  private final class Meeting implements Greeter.Agreement {
    private final @Nullable Greet greet;

    private Meeting(@Nullable Greet greet) {
      this.greet = greet;
    }

    @Override
    public void met(Hello server) throws FrameRejectedException {
      NettyRpcClient.this.met(server);
      if (greet != null) {
        greet.heard = server.greeting();
      }
    }

    @Override
    public void believed(Hello server) throws FrameRejectedException {
      String refusal = company.refusal(server.greeting());
      if (refusal != null) {
        throw new FrameRejectedException(RejectReason.FOLDER, refusal);
      }
    }
  }

  /** One greeting under way. Confined to the event loop, but for the future. */
  private static final class Greet implements Greeter.Listener {
    private final CompletableFuture<Greeting> told = new CompletableFuture<>();
    private @Nullable Greeting heard;

    @Override
    public void ready(Channel channel) {
      told.complete(Objects.requireNonNull(heard)); // said before
      var _ = channel.close();
    }

    @Override
    public void arrived(Frame reply) {
      reply.payload().close(); // to nothing that was asked
    }

    @Override
    public void ended(FsException cause) {
      told.completeExceptionally(cause);
    }
  }

  /** What to say in a HELLO: with the cluster, once it is known. */
  private Identity identity() {
    return new Identity(identity.role(), cluster.get(), identity.server());
  }

  /** A server answered the HELLO: the first one tells the cluster, all others must agree. */
  private void met(Hello server) throws FrameRejectedException {
    ClusterId theirs = server.identity().cluster();
    if (theirs != null) {
      cluster.compareAndSet(null, theirs);
    }
    Hello.check(cluster.get(), ProtocolVersion.LOWEST, server);
  }

  /** The cluster this client talks to: given at its start, or learned from the first server. */
  public @Nullable ClusterId cluster() {
    return cluster.get();
  }

  /** Connections closed for what came over them. */
  public RejectedFrames rejectedFrames() {
    return rejected;
  }

  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    connections.values().forEach(ClientConnection::close);
    loops.close();
    bulkLoops.close();
    raftLoop.close();
  }
}
