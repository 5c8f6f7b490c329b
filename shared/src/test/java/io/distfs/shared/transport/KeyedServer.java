package io.distfs.shared.transport;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyDirectory;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.NodeKey;
import io.netty.handler.ssl.SslProvider;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A server that takes loopback addresses for those of other machines. It gives all requests back;
 * who shows it a token becomes a mount. Thread-safe once started.
 */
final class KeyedServer implements AutoCloseable {
  static final ClusterId CLUSTER = new ClusterId(new UUID(1, 2));

  /** All reports are said to be this server's. */
  static final ServerId REPORTS = new ServerId(2);

  /** Strangers have this time, so that tests do not take ten seconds. */
  static final long STRANGER_MILLIS = 1_500;

  private final HostPort address = FreePort.next();
  private final Map<KeyId, KeyHolder> known = new ConcurrentHashMap<>();
  private final AtomicInteger greeted = new AtomicInteger();
  private final AtomicReference<@Nullable KeyId> lastKey = new AtomicReference<>();
  private final NodeKey own;
  private @Nullable TransportServer server;
  private volatile Supplier<CompletableFuture<Void>> catchUp =
      () -> CompletableFuture.completedFuture(null);

  KeyedServer(NodeKey own) {
    this.own = own;
  }

  static TlsPolicy remote(SslProvider engine) {
    return new TlsPolicy(address -> false, () -> engine, STRANGER_MILLIS);
  }

  void start(SslProvider engine) {
    start(remote(engine));
  }

  void start(TlsPolicy policy) {
    KeyDirectory keys =
        new KeyDirectory() {
          @Override
          public @Nullable KeyHolder holder(KeyId key) {
            return known.get(key);
          }

          @Override
          public CompletableFuture<Void> awaitCurrent() {
            return catchUp.get();
          }
        };
    ServerTls tls = new ServerTls(own, keys);
    server =
        TransportServer.bind(
            TransportServer.Settings.of(address, OtherUsers.REFUSED, tls),
            new Reception(
                Identity.server(CLUSTER, new ServerId(1)),
                peer -> {
                  greeted.incrementAndGet();
                  return null;
                },
                handlers()),
            policy);
  }

  private Map<MessageKind, RequestHandler> handlers() {
    Map<MessageKind, RequestHandler> handlers = new EnumMap<>(MessageKind.class);
    for (MessageKind kind : MessageKind.values()) {
      handlers.put(
          kind,
          (request, responder) -> {
            if (kind == MessageKind.SERVER_REPORT) {
              request.requireFrom(REPORTS);
            }
            lastKey.set(request.key());
            responder.reply(request.header(), request.payload());
          });
    }
    handlers.put(
        MessageKind.ENROLL,
        (request, responder) -> {
          known.put(Objects.requireNonNull(request.key()), new KeyHolder.Mount());
          responder.reply(request.header(), request.payload());
        });
    return handlers;
  }

  void catchUpBy(Supplier<CompletableFuture<Void>> attempt) {
    catchUp = attempt;
  }

  HostPort address() {
    return address;
  }

  void know(NodeKey key, KeyHolder holder) {
    known.put(key.id(), holder);
  }

  void forgetKeys() {
    known.clear();
  }

  /** How many said HELLO. */
  int greeted() {
    return greeted.get();
  }

  /** Whose the last request was that a handler got. */
  @Nullable KeyId lastKey() {
    return lastKey.get();
  }

  int connections() {
    return Objects.requireNonNull(server).connections();
  }

  long rejected(RejectReason reason) {
    return Objects.requireNonNull(server).rejectedFrames().count(reason);
  }

  @Override
  public void close() {
    if (server != null) {
      server.close();
    }
  }
}
