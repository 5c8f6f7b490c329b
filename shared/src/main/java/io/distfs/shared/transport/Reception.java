package io.distfs.shared.transport;

import io.distfs.shared.id.ClusterId;
import io.distfs.shared.message.Introduction;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * How a server receives who connects. Immutable.
 *
 * @param identity what the HELLO says of this server
 * @param introducer what else it says
 * @param handlers who takes which kind; a kind without one is answered EOPNOTSUPP. Each is put
 *     behind an {@link Authorizer}
 * @param onDenied counts the refusals of that
 */
public record Reception(
    Identity identity,
    Introducer introducer,
    Map<MessageKind, RequestHandler> handlers,
    Consumer<MessageKind> onDenied) {
  /** Says what there is to say of this server when somebody connects. Must not block. */
  @FunctionalInterface
  public interface Introducer {
    /** For this peer; null for nothing. */
    @Nullable Introduction introduction(Identity peer);

    /** The lowest {@link ProtocolVersion} that is accepted from this peer. */
    default int protocolVersionFor(Identity peer) {
      return ProtocolVersion.LOWEST;
    }

    /** What to tell the members of another cluster, which this one was made of; null to others. */
    default @Nullable String farewell(ClusterId other) {
      return null;
    }
  }

  public Reception {
    Map<MessageKind, RequestHandler> fixed = new EnumMap<>(MessageKind.class);
    handlers.forEach((kind, handler) -> fixed.put(kind, new Authorizer(kind, handler, onDenied)));
    handlers = Collections.unmodifiableMap(fixed);
  }

  /** One that counts no refusals. */
  public Reception(
      Identity identity, Introducer introducer, Map<MessageKind, RequestHandler> handlers) {
    this(identity, introducer, handlers, _ -> {});
  }

  /** One that says no more than who the server is. */
  public static Reception of(Identity identity, Map<MessageKind, RequestHandler> handlers) {
    return new Reception(identity, peer -> null, handlers);
  }
}
