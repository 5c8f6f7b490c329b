package io.distfs.shared.transport;

import java.util.function.BooleanSupplier;

/** A responder that wraps another one, and passes on all but the response itself. */
public interface ForwardingResponder extends Responder {
  /** The wrapped responder. */
  Responder target();

  @Override
  default boolean transforms() {
    return target().transforms();
  }

  @Override
  default Object connection() {
    return target().connection();
  }

  @Override
  default boolean isAbandoned() {
    return target().isAbandoned();
  }

  @Override
  default void afterArrivals(Runnable task) {
    target().afterArrivals(task);
  }

  @Override
  default void reportProgressWhile(BooleanSupplier advancing) {
    target().reportProgressWhile(advancing);
  }

  @Override
  default boolean reserve(int bytes, Runnable retry) {
    return target().reserve(bytes, retry);
  }

  @Override
  default void afterWhile(long nanos, Runnable task) {
    target().afterWhile(nanos, task);
  }
}
