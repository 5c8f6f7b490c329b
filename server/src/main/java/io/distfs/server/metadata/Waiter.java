package io.distfs.server.metadata;

import io.distfs.shared.error.Errno;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Outcome;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Waits for what becomes of a command: exactly one call, from any thread; must not block. */
public interface Waiter {
  /** The state machine has decided. */
  void decided(Outcome outcome);

  /** As {@link #decided}, and had been before: nothing was changed now. */
  default void repeated(Outcome outcome) {
    decided(outcome);
  }

  /** Not decided here; with EAGAIN it is unknown whether it ever will be. */
  void refused(Errno errno, String message);

  /** As {@link #refused}, before it was queued: it is certainly not in the log. */
  default void rejected(Errno errno, String message) {
    refused(errno, message);
  }

  /** Certainly not done here: ask that server, or any if null. */
  void redirected(@Nullable ServerId leader);

  /** Runs a task when other commands that have arrived by now are queued too; see Responder. */
  default void afterArrivals(Runnable task) {
    task.run();
  }

  /** Runs a task after a moment, on a thread that is there anyway; see Responder. */
  default void afterWhile(long nanos, Runnable task) {
    task.run();
  }

  /** Keeps the sender from timing out whenever the condition holds; see Responder. */
  default void reportProgressWhile(BooleanSupplier advancing) {}
}
