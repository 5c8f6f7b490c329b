package io.distfs.integration.simulation;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.transport.Greeting;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.LinkMonitor;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.PeerRpc;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.transport.RpcMetrics;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A {@link PeerRpc} on the simulated network, with the timeouts and back-off of the product's. */
final class SimulatedRpc implements PeerRpc {
  private static final long GREETING_NANOS_MAX = 2_000_000_000L;
  private static final long BACKOFF_NANOS_MIN = 50_000_000;
  private static final long BACKOFF_NANOS_MAX = 500_000_000;

  final Host host;
  final SimulatedProcess process;
  final Identity identity;
  final EventLoop loop;
  private final SimulatedNetwork network;
  private final LinkMonitor link = new LinkMonitor();
  private final Map<Target, Route> routes = new LinkedHashMap<>();
  private Company company = _ -> null;
  private boolean isClosed;

  /** Changes the header of each request. */
  BiFunction<MessageKind, ByteBuffer, ByteBuffer> rewrite = (_, header) -> header;

  /** The lane is that of the connection: express lanes share their base's. */
  private record Target(HostPort address, boolean isBulk) {}

  SimulatedRpc(SimulatedNetwork network, Host host, Identity identity) {
    this.network = network;
    this.host = host;
    this.process = Objects.requireNonNull(Simulator.processOfCaller());
    this.identity = identity;
    this.loop = new EventLoop(process, "client-net");
  }

  private final class Call implements Connection.Caller {
    final CompletableFuture<Reply> future = new CompletableFuture<>();
    final MessageKind kind;
    final boolean isPost;
    private final ByteBuffer header;
    private final ByteBuffer bytes;
    private final Route route;
    private final Duration deadline;
    private SimulatedProcess.Timeout timeout;

    Call(Route route, MessageKind kind, Outgoing message, Duration deadline, boolean isPost) {
      this.route = route;
      this.kind = kind;
      this.header = Connection.copy(rewrite.apply(kind, message.header()));
      this.bytes = Connection.take(message.payload());
      this.deadline = deadline;
      this.isPost = isPost;
      this.timeout = arm();
    }

    private SimulatedProcess.Timeout arm() {
      return process.after(
          deadline.toNanos(),
          () ->
              loop.execute(
                  () ->
                      failed(
                          new FsException(
                              Errno.ETIMEDOUT,
                              "%s to %s: no response within %d ms"
                                  .formatted(kind, route.address, deadline.toMillis())))));
    }

    void sendOver(Connection connection) {
      connection.send(kind, header, bytes, isPost ? null : this);
      if (isPost) {
        replied(new Reply(ByteBuffer.allocate(0), Payload.empty()));
      }
    }

    @Override
    public void replied(Reply reply) {
      end();
      host.pass(kind, true, () -> onLoop(() -> future.complete(reply)));
    }

    private void onLoop(Runnable task) {
      if (loop.isCurrent()) {
        task.run();
      } else {
        loop.execute(task);
      }
    }

    @Override
    public void failed(RuntimeException cause) {
      end();
      future.completeExceptionally(cause);
    }

    @Override
    public void advanced() {
      timeout.cancel();
      timeout = future.isDone() ? timeout : arm();
    }

    @Override
    public boolean hasGivenUp() {
      return future.isDone() && (kind == MessageKind.QUERY || kind == MessageKind.LEASED_QUERY);
    }

    private void end() {
      timeout.cancel();
      route.calls.remove(this);
    }
  }

  /** The connection to one target, over its ups and downs. Confined to the event loop. */
  private final class Route {
    final HostPort address;
    final Set<Call> calls = new LinkedHashSet<>();
    private @Nullable Connection connection;
    private boolean isReady;
    private @Nullable FsException failure;
    private long backoffNanos = BACKOFF_NANOS_MIN;
    private long retryAtNanos;

    Route(HostPort address) {
      this.address = address;
    }

    void submit(Call call) {
      if (isClosed) {
        call.failed(new FsException(Errno.EHOSTDOWN, "the client is closed"));
      } else if (connection == null && failure != null && process.nanos() - retryAtNanos < 0) {
        call.failed(new FsException(failure.errno(), address + " is down: " + failure.detail()));
      } else if (!call.future.isDone()) {
        calls.add(call);
        if (connection == null) {
          connection = connect(address, this::ready, this::ended);
        } else if (isReady) {
          call.sendOver(connection);
        }
      }
    }

    private void ready(Connection open, Greeting greeting) {
      isReady = true;
      failure = null;
      backoffNanos = BACKOFF_NANOS_MIN;
      link.connected(address, !network.isRemote);
      if (network.isRemote) {
        link.connectedRemotely();
      }
      List.copyOf(calls).forEach(call -> call.sendOver(open));
    }

    private void ended(FsException cause) {
      link.accepting(address, cause.getCause() instanceof TimeoutException);
      if (!isReady) {
        failure = cause;
        retryAtNanos = process.nanos() + backoffNanos;
        backoffNanos = Math.min(BACKOFF_NANOS_MAX, 2 * backoffNanos);
      }
      connection = null;
      isReady = false;
      List.copyOf(calls).forEach(call -> call.failed(cause));
    }

    void close() {
      if (connection != null) {
        connection.end(new FsException(Errno.EHOSTDOWN, "the client is closed"));
      }
    }
  }

  private Connection connect(
      HostPort address, BiConsumer<Connection, Greeting> onReady, Consumer<FsException> onEnded) {
    Connection connection = new Connection(network, this, address, onEnded);
    AtomicBoolean isAccepted = new AtomicBoolean();
    SimulatedProcess.Timeout timeout =
        process.after(
            GREETING_NANOS_MAX,
            () ->
                loop.execute(
                    () ->
                        connection.end(
                            isAccepted.get()
                                ? new FsException(
                                    Errno.EHOSTDOWN, address + ": no HELLO", new TimeoutException())
                                : new FsException(
                                    Errno.EHOSTDOWN, address + ": connecting timed out"))));
    connection.open(
        () -> {
          isAccepted.set(true);
          link.accepting(address, true);
        },
        greeting -> {
          timeout.cancel();
          FsException refusal = refusal(address, greeting);
          if (refusal == null) {
            onReady.accept(connection, greeting);
          } else {
            connection.end(refusal);
          }
        });
    return connection;
  }

  private @Nullable FsException refusal(HostPort address, Greeting greeting) {
    try {
      String reason = company.refusal(greeting);
      return reason == null ? null : new FsException(Errno.EPROTO, address + ": " + reason);
    } catch (FsException e) {
      return new FsException(Errno.EHOSTDOWN, address + ": the connection broke", e);
    }
  }

  private CompletableFuture<Reply> submit(
      HostPort to,
      Lane lane,
      MessageKind kind,
      Outgoing message,
      Duration deadline,
      boolean isPost) {
    Route route = routes.computeIfAbsent(new Target(to, lane == Lane.BULK), _ -> new Route(to));
    Call call = new Call(route, kind, message, deadline, isPost);
    if (deadline.isPositive()) {
      host.pass(kind, false, () -> loop.execute(() -> route.submit(call)));
    } else {
      call.failed(new FsException(Errno.ETIMEDOUT, kind + " to " + to + ": no time left"));
    }
    return call.future;
  }

  @Override
  public CompletableFuture<Reply> call(
      HostPort to, Lane lane, MessageKind kind, Outgoing message, Duration deadline) {
    return submit(to, lane, kind, message, deadline, false);
  }

  @Override
  public CompletableFuture<Void> post(
      HostPort to, Lane lane, MessageKind kind, Outgoing message, Duration deadline) {
    return submit(to, lane, kind, message, deadline, true).thenAccept(_ -> {});
  }

  @Override
  public CompletableFuture<Greeting> greet(HostPort to) {
    CompletableFuture<Greeting> told = new CompletableFuture<>();
    loop.execute(
        () -> {
          Connection _ =
              connect(
                  to,
                  (connection, greeting) -> {
                    told.complete(greeting);
                    connection.end(new FsException(Errno.EHOSTDOWN, "greeted"));
                  },
                  told::completeExceptionally);
        });
    return told;
  }

  /** There is no TLS, so every host has every key. */
  @Override
  public CompletableFuture<Greeting> greet(HostPort to, KeyId key) {
    return greet(to);
  }

  @Override
  public void keepTo(Company chosen) {
    company = chosen;
  }

  @Override
  public void measureWith(RpcMetrics chosen) {
    // Its metrics are those of the real connections.
  }

  @Override
  public LinkMonitor link() {
    return link;
  }

  @Override
  public void close() {
    isClosed = true;
    loop.execute(() -> List.copyOf(routes.values()).forEach(Route::close));
  }
}
