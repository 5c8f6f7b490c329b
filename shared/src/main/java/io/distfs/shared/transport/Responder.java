package io.distfs.shared.transport;

import io.distfs.shared.error.Errno;
import io.distfs.shared.id.ServerId;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The way back to whoever sent a request: exactly one call, from any thread. */
public interface Responder {
  /** Answers; takes over the payload. */
  void reply(ByteBuffer header, Payload payload);

  /** Answers with an operating error. */
  void fail(Errno errno, String message);

  /** Sends the caller to the leader; null if none is known now. */
  void redirect(@Nullable ServerId leader);

  /** Whether {@link #reply} may compute much, so that no event loop should call it. */
  default boolean transforms() {
    return false;
  }

  /** Equal for the requests that have arrived on one connection. */
  default Object connection() {
    return this;
  }

  /**
   * Whether the caller has cancelled the request or closed its connection. A handler may then stop
   * work that changes nothing. It still has to respond.
   */
  default boolean isAbandoned() {
    return false;
  }

  /**
   * Runs a task that more requests like this one could share: on this thread, once everything that
   * has arrived by now was handed to its handler; at once where that cannot be told. Nothing waits
   * for what may yet arrive.
   */
  default void afterArrivals(Runnable task) {
    task.run();
  }

  /**
   * Keeps the caller from timing out, until the response, whenever the condition holds. For work
   * that waits on further transfers, which time out by themselves.
   *
   * @param advancing polled on an event loop; must not block
   */
  default void reportProgressWhile(BooleanSupplier advancing) {}

  /**
   * Reserves network memory for a response that may be large. The caller does not time out while it
   * waits for that. A response without a reservation is sent regardless.
   *
   * @param retry runs on an event loop once the memory is reserved, if this returns false. Until
   *     then the handler keeps none of the response's data, and responds only to fail. It may call
   *     this again
   * @return whether the handler can continue at once
   */
  default boolean reserve(int bytes, Runnable retry) {
    return true;
  }

  /** Runs a task after so many nanoseconds, on the request's event loop; at once where none is. */
  default void afterWhile(long nanos, Runnable task) {
    task.run();
  }
}
