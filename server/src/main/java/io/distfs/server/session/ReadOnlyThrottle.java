package io.distfs.server.session;

import io.distfs.shared.error.Errno;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.KeyQuota;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.Responder;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps read-only keys from filling the leader's queues and its log. Excess requests get EAGAIN,
 * which clients of every version retry. Thread-safe.
 */
public final class ReadOnlyThrottle {
  static final int IN_FLIGHT_PER_KEY_MAX = 256;
  static final int COMMANDS_PER_SECOND = 2000;
  static final int FLUSH_BURST = 16;

  /** A command counts once more for each such part of its size. */
  private static final int COMMAND_BYTES = 1024;

  private final KeyQuota queries = new KeyQuota(IN_FLIGHT_PER_KEY_MAX, 768);

  private final KeyQuota mutations = new KeyQuota(IN_FLIGHT_PER_KEY_MAX, 1024);

  /** Apart from the others, so that a busy key costs no session its life. Two for each. */
  private final KeyQuota keepAlives =
      new KeyQuota(2 * ReadOnlySessions.PER_KEY_MAX, 2 * ReadOnlySessions.TOTAL_MAX);

  private final KeyRate commands;

  /** Each makes all writers commit. */
  private final KeyRate flushes;

  private final LongSupplier nanoClock;

  public ReadOnlyThrottle(LongSupplier nanoClock) {
    long now = nanoClock.getAsLong();
    this.commands =
        new KeyRate(COMMANDS_PER_SECOND, 4 * COMMANDS_PER_SECOND, Duration.ofSeconds(1), now);
    this.flushes = new KeyRate(1, 2, Duration.ofSeconds(FLUSH_BURST), now);
    this.nanoClock = nanoClock;
  }

  /** The handler behind the limits of its kind. Long polls have limits of their own. */
  public RequestHandler limit(MessageKind kind, RequestHandler handler) {
    return switch (kind.throttle()) {
      case MUTATIONS -> limit(handler, Request::isReadOnly, mutations, commands);
      // A flush affects the mounts of other trees too.
      case FLUSHES ->
          limit(
              handler,
              request -> request.isReadOnly() || request.scoped() != null,
              queries,
              flushes);
      case QUERIES -> limit(handler, Request::isReadOnly, queries, null);
      case KEEP_ALIVES -> limit(handler, Request::isReadOnly, keepAlives, null);
      case NONE -> handler;
    };
  }

  private RequestHandler limit(
      RequestHandler handler,
      Predicate<Request> isLimited,
      KeyQuota inFlight,
      @Nullable KeyRate rate) {
    return (request, responder) -> {
      KeyId key = request.key();
      if (key == null || !isLimited.test(request)) {
        handler.handle(request, responder);
        return;
      }
      int tokens = 1 + request.header().remaining() / COMMAND_BYTES;
      if ((rate == null || rate.tryTake(key, tokens, nanoClock.getAsLong()))
          && inFlight.tryAcquire(key)) {
        handle(handler, request, responder, () -> inFlight.release(key));
      } else {
        request.payload().close();
        responder.fail(
            Errno.EAGAIN,
            "too many "
                + request.kind()
                + " requests of "
                + (request.isReadOnly() ? "read-only" : "scoped")
                + " keys; try again");
      }
    };
  }

  private static void handle(
      RequestHandler handler, Request request, Responder responder, Runnable release) {
    AtomicBoolean isReleased = new AtomicBoolean();
    Runnable once =
        () -> {
          if (!isReleased.getAndSet(true)) {
            release.run();
          }
        };
    try {
      handler.handle(request, new ObservedResponder(responder, once));
    } catch (RuntimeException e) {
      once.run(); // the transport responds
      throw e;
    }
  }
}
