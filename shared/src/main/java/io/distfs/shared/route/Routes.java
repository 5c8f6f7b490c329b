package io.distfs.shared.route;

import io.distfs.shared.error.Errno;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.ErrorResponses;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.transport.Rpc;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The handlers of one process. Each is offered where its {@link MessageKind#route} says, behind the
 * same steps:
 *
 * <pre>
 * filter (network only) → close the payload → relay → decode → handler → encode, or {@link ErrorResponses}
 * </pre>
 *
 * <p>The {@code serve} methods take a function that returns the response. The {@code handle}
 * methods take a {@link Handler}, which sees the sender and may respond later. Both run on an event
 * loop and must not block, unless they are given a pool.
 *
 * <p>Filled by one thread at start-up, where a registration that does not fit its kind throws
 * IllegalArgumentException. The resulting handlers are thread-safe.
 */
public final class Routes {
  private final Map<MessageKind, RequestHandler> network = new EnumMap<>(MessageKind.class);
  private final Map<MessageKind, RequestHandler> socket = new EnumMap<>(MessageKind.class);
  private final @Nullable Relay relay;

  /** Serves a decoded request: responds through the call, or throws. */
  @FunctionalInterface
  public interface Handler<Q, R> {
    void handle(Q message, Call<R> call);
  }

  /** Wraps every handler on the network, to throttle or measure it. */
  @FunctionalInterface
  public interface Filter {
    RequestHandler wrap(MessageKind kind, RequestHandler handler);
  }

  /** For a process that serves no relayed kind. */
  public Routes() {
    this.relay = null;
  }

  /** For a server. */
  public Routes(Relay relay) {
    this.relay = relay;
  }

  /** Handlers for a server that cannot serve yet: each kind gets its refusal. */
  public static Map<MessageKind, RequestHandler> refusingAll(
      BiConsumer<MessageKind, Responder> refusal) {
    Map<MessageKind, RequestHandler> handlers = new EnumMap<>(MessageKind.class);
    for (MessageKind kind : MessageKind.values()) {
      handlers.put(kind, closingPayload((_, responder) -> refusal.accept(kind, responder)));
    }
    return handlers;
  }

  /** Handlers for a server that will serve later. Clients try other servers, and this one again. */
  public static Map<MessageKind, RequestHandler> unavailable(Supplier<String> reason) {
    return refusingAll(
        (kind, responder) -> {
          if (kind.route() == MessageKind.Route.LEADER) {
            responder.redirect(null);
          } else {
            responder.fail(Errno.EHOSTDOWN, reason.get());
          }
        });
  }

  public <Q, R> void serve(Rpc<Q, R> rpc, Function<Q, R> service) {
    handle(rpc, replying(service));
  }

  public <Q, R> void serve(Rpc<Q, R> rpc, Executor pool, Function<Q, R> service) {
    handle(rpc, pool, replying(service));
  }

  public <Q, R> void handle(Rpc<Q, R> rpc, Handler<Q, R> handler) {
    add(rpc.kind(), decoding(rpc, handler));
  }

  public <Q, R> void handle(Rpc<Q, R> rpc, Executor pool, Handler<Q, R> handler) {
    add(rpc.kind(), pooled(pool, decoding(rpc, handler)));
  }

  /**
   * With a precondition that is tested before decoding, and responds itself if it does not hold.
   */
  public <Q, R> void handleIf(
      Rpc<Q, R> rpc, Predicate<Responder> precondition, Handler<Q, R> handler) {
    RequestHandler decoding = decoding(rpc, handler);
    add(
        rpc.kind(),
        (request, responder) -> {
          if (precondition.test(responder)) {
            decoding.handle(request, responder);
          }
        });
  }

  /**
   * For the route {@code ADMIN_TO_SERVER}.
   *
   * @param target the server that a request is for
   */
  public <Q, R> void serveOnTarget(
      Rpc<Q, R> rpc, Function<Q, ServerId> target, Executor pool, Function<Q, R> service) {
    MessageKind kind = rpc.kind();
    if (kind.route() != MessageKind.Route.ADMIN_TO_SERVER) {
      throw misfit(kind);
    }
    addRelayed(
        kind,
        new RelayedHandler.ToServer(
            relayFor(kind),
            rpc.request().decoder().andThen(target),
            pooled(pool, decoding(rpc, replying(service)))));
  }

  /**
   * For a request with a payload. The service gets the header, and a copy of the payload on the
   * heap.
   */
  public void serveUpload(
      MessageKind kind, Executor pool, BiFunction<ByteBuffer, byte[], Reply> service) {
    handleRaw(
        kind,
        (request, responder) -> {
          byte[] payload = takePayload(request);
          pooled(
                  pool,
                  (_, to) -> {
                    Reply reply = service.apply(request.header(), payload);
                    to.reply(reply.header(), reply.payload());
                  })
              .handle(request, responder);
        });
  }

  /**
   * For a payload that must not be copied: the handler decodes, and closes it even if it throws.
   */
  public void handleRaw(MessageKind kind, RequestHandler handler) {
    Map<MessageKind, RequestHandler> listener =
        switch (kind.route()) {
          case DIRECT, LEADER -> network;
          case UNIX_SOCKET -> socket;
          case TRANSPORT, ADMIN_TO_LEADER, ADMIN_TO_SERVER -> throw misfit(kind);
        };
    put(listener, kind, handler);
  }

  /** The handlers for TCP connections. A request passes the filters in the given order. */
  public Map<MessageKind, RequestHandler> networkHandlers(Filter... filters) {
    Map<MessageKind, RequestHandler> handlers = new EnumMap<>(network);
    List.of(filters).reversed().forEach(filter -> handlers.replaceAll(filter::wrap));
    return handlers;
  }

  /** The handlers for the process's Unix socket. */
  public Map<MessageKind, RequestHandler> socketHandlers() {
    return new EnumMap<>(socket);
  }

  private void add(MessageKind kind, RequestHandler handler) {
    if (kind.route() == MessageKind.Route.ADMIN_TO_LEADER) {
      addRelayed(kind, new RelayedHandler.ToLeader(relayFor(kind), handler));
    } else {
      handleRaw(kind, closingPayload(handler));
    }
  }

  private void addRelayed(MessageKind kind, RelayedHandler handler) {
    put(socket, kind, closingPayload(handler::fromSocket));
    put(network, kind, closingPayload(handler::fromNetwork));
  }

  private Relay relayFor(MessageKind kind) {
    if (relay == null) {
      throw misfit(kind);
    }
    return relay;
  }

  private static void put(
      Map<MessageKind, RequestHandler> listener, MessageKind kind, RequestHandler handler) {
    if (listener.putIfAbsent(kind, guarded(handler)) != null) {
      throw new IllegalArgumentException(kind + " already has a handler");
    }
  }

  private static IllegalArgumentException misfit(MessageKind kind) {
    return new IllegalArgumentException(
        kind + " has the route " + kind.route() + ", and cannot be registered this way");
  }

  private static <Q, R> Handler<Q, R> replying(Function<Q, R> service) {
    return (message, call) -> call.reply(service.apply(message));
  }

  private static <Q, R> RequestHandler decoding(Rpc<Q, R> rpc, Handler<Q, R> handler) {
    return (request, responder) ->
        handler.handle(
            rpc.request().decode(request.header().duplicate()),
            new Call<>(rpc, request, responder));
  }

  private static RequestHandler pooled(Executor pool, RequestHandler handler) {
    RequestHandler guarded = guarded(handler);
    return (request, responder) -> pool.execute(() -> guarded.handle(request, responder));
  }

  private static RequestHandler guarded(RequestHandler handler) {
    return (request, responder) ->
        ErrorResponses.guard(request.kind(), responder, () -> handler.handle(request, responder));
  }

  private static RequestHandler closingPayload(RequestHandler handler) {
    return (request, responder) -> {
      request.payload().close();
      handler.handle(request, responder);
    };
  }

  private static byte[] takePayload(Request request) {
    try (Payload payload = request.payload()) {
      byte[] bytes = new byte[payload.bytes()];
      Stream.of(payload.views()).forEach(ByteBuffer.wrap(bytes)::put);
      return bytes;
    }
  }
}
