package io.distfs.integration.simulation;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.ErrorResponses;
import io.distfs.shared.transport.Greeting;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.ProtocolVersion;
import io.distfs.shared.transport.Reception;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.Responder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A TCP connection from a {@link SimulatedRpc} to a {@link SimulatedListener}. It carries copies of
 * encoded messages, and begins with a greeting.
 */
final class Connection {
  private static final long PROGRESS_NANOS = 500_000_000;

  private final SimulatedNetwork network;
  private final SimulatedRpc client;
  private final HostPort address;
  private final Host server;
  private final SimulatedNetwork.Pipe toServer;
  private final SimulatedNetwork.Pipe toClient;
  private final Consumer<FsException> onEnded;
  private @Nullable SimulatedListener listener;
  private Map<MessageKind, RequestHandler> handlers = Map.of();
  private boolean isOpenAtClient = true;
  private boolean isOpenAtServer = true;

  /** What the client hears of one request, on its event loop. */
  interface Caller {
    void replied(Reply reply);

    void failed(RuntimeException cause);

    void advanced();

    /** For the server, which learns it without the delay of a CANCEL. */
    boolean hasGivenUp();
  }

  /**
   * @param onEnded told once, on the client's event loop
   */
  Connection(
      SimulatedNetwork network,
      SimulatedRpc client,
      HostPort address,
      Consumer<FsException> onEnded) {
    this.network = network;
    this.client = client;
    this.address = address;
    this.onEnded = onEnded;
    Host known = network.hostAt(address);
    this.server = known == null ? client.host : known;
    this.toServer = network.new Pipe(client.host, server, this::reset);
    this.toClient = network.new Pipe(server, client.host, this::reset);
    network.opened(this);
  }

  /** A paused server's kernel accepts the connection, but the greeting comes from the process. */
  void open(Runnable onAccepted, Consumer<Greeting> onGreeted) {
    toServer.send(
        0,
        () -> {
          SimulatedListener found = network.listenerAt(address);
          if (found == null) {
            closeByServer();
            return;
          }
          listener = found;
          respond(0, onAccepted);
          found.loop.execute(
              () -> {
                Reception reception = found.reception();
                handlers = reception.handlers();
                try {
                  var greeting =
                      new Greeting(
                          reception.identity(),
                          reception.introducer().introduction(client.identity),
                          ProtocolVersion.HIGHEST);
                  respond(0, () -> onGreeted.accept(greeting));
                } catch (FsException e) { // as in ServerConnection, it costs only the connection
                  RunLog.note(() -> "no greeting: " + e.getMessage());
                  closeByServer();
                }
              });
        });
  }

  /** A post has no caller. */
  void send(MessageKind kind, ByteBuffer header, ByteBuffer bytes, @Nullable Caller caller) {
    SimulatedListener target = Objects.requireNonNull(listener);
    boolean isFromServer = client.identity.role() == Identity.Role.SERVER;
    Request request =
        new Request(
            kind, header, Payload.of(bytes), client.host.key, client.host.holder, isFromServer);
    var sent =
        new Tap.Sent(
            client.host,
            address,
            kind,
            network.taps.isEmpty() ? header : copy(header),
            network.simulator.now());
    toServer.send(
        bytes.remaining(),
        () -> {
          if (isOpenAtServer && target.isOpen()) {
            network.simulator.record(kind.name(), address.port());
            target.loop.execute(() -> handle(request, new Response(target, caller, sent)));
          }
        });
  }

  private void handle(Request request, Responder responder) {
    if (server.requestNanos > 0 && client.identity.role() != Identity.Role.SERVER) {
      Cluster.sleep(Duration.ofNanos(server.requestNanos));
    }
    RequestHandler handler = handlers.get(request.kind());
    if (handler == null) {
      responder.fail(Errno.EOPNOTSUPP, request.kind() + " is not served here");
    } else {
      ErrorResponses.guard(request.kind(), responder, () -> handler.handle(request, responder));
    }
  }

  private void respond(int bytes, Runnable atClient) {
    if (isOpenAtServer) {
      toClient.send(
          bytes,
          () ->
              client.loop.execute(
                  () -> {
                    if (isOpenAtClient) {
                      atClient.run();
                    }
                  }));
    }
  }

  private final class Response implements Responder {
    private final SimulatedListener at;
    private final @Nullable Caller caller;
    private final Tap.Sent sent;
    private boolean isAnswered;

    Response(SimulatedListener at, @Nullable Caller caller, Tap.Sent sent) {
      this.sent = sent;
      this.at = at;
      this.caller = caller;
    }

    private void answer(int bytes, Consumer<Caller> answer) {
      if (caller == null) {
        return;
      }
      if (isAnswered) {
        throw new IllegalStateException("a request is answered twice");
      }
      isAnswered = true;
      respond(bytes, () -> answer.accept(caller));
    }

    @Override
    public void reply(ByteBuffer header, Payload payload) {
      Reply reply = new Reply(copy(header), Payload.of(take(payload)));
      network.taps.forEach(tap -> tap.replied(sent, reply));
      answer(reply.payload().bytes(), to -> to.replied(reply));
    }

    @Override
    public void fail(Errno errno, String message) {
      answer(0, to -> to.failed(new FsException(errno, message)));
    }

    @Override
    public void redirect(@Nullable ServerId leader) {
      answer(0, to -> to.failed(new NotLeaderException(leader)));
    }

    @Override
    public Object connection() {
      return Connection.this;
    }

    @Override
    public boolean isAbandoned() {
      return !isOpenAtServer || (caller != null && caller.hasGivenUp());
    }

    @Override
    public void afterArrivals(Runnable task) {
      if (at.loop.isCurrent()) {
        at.loop.execute(task);
      } else {
        task.run();
      }
    }

    @Override
    public void afterWhile(long nanos, Runnable task) {
      at.process.after(nanos, () -> at.loop.execute(task));
    }

    @Override
    public void reportProgressWhile(BooleanSupplier advancing) {
      afterWhile(
          PROGRESS_NANOS,
          () -> {
            if (caller != null && !isAnswered && isOpenAtServer) {
              if (advancing.getAsBoolean()) {
                respond(0, caller::advanced);
              }
              reportProgressWhile(advancing);
            }
          });
    }
  }

  static ByteBuffer copy(ByteBuffer header) {
    return ByteBuffer.allocate(header.remaining())
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(header.duplicate())
        .flip();
  }

  /** Copies a payload, and closes it. */
  static ByteBuffer take(Payload payload) {
    try (payload) {
      ByteBuffer bytes = ByteBuffer.allocate(payload.bytes());
      Stream.of(payload.views()).forEach(bytes::put);
      return bytes.flip();
    }
  }

  boolean isAcceptedBy(SimulatedListener other) {
    return other.equals(listener);
  }

  boolean touches(Host host) {
    return host.equals(server) || host.equals(client.host);
  }

  /** What is in flight in either direction is lost. */
  void reset() {
    isOpenAtServer = false;
    network.closed(this);
    client.loop.execute(
        () -> end(new FsException(Errno.EHOSTDOWN, address + ": the connection broke")));
  }

  /** What the server has sent still arrives. */
  void closeByServer() {
    respond(
        0, () -> end(new FsException(Errno.EHOSTDOWN, address + ": the connection was closed")));
    isOpenAtServer = false;
    network.closed(this);
  }

  /** On the client's event loop. What it has sent still arrives, unless its host is gone. */
  void end(FsException cause) {
    if (isOpenAtClient) {
      isOpenAtClient = false;
      network.closed(this);
      onEnded.accept(cause);
    }
  }

  void closeIfAbandoned() {
    if (listener != null && !listener.isOpen()) {
      closeByServer();
    } else if (client.process.hasEnded()) {
      isOpenAtServer &= !client.host.isOffline;
      network.closed(this);
    }
  }
}
