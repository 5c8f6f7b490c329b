package io.distfs.integration.coherence;

import io.distfs.client.call.Waiting;
import io.distfs.shared.message.LeasedQuery;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Holds up calls that answer with a future, on their way there or back. Thread-safe. */
final class Wire {
  private final List<Hold> holds = new CopyOnWriteArrayList<>();

  /** Stops all messages of one kind. Until it is released they are as good as lost. */
  static final class Hold {
    private final Class<?> message;
    private final boolean ofAnswers;
    private final CompletableFuture<Void> caught = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    private Hold(Class<?> message, boolean ofAnswers) {
      this.message = message;
      this.ofAnswers = ofAnswers;
    }

    private boolean matches(Object argument) {
      return message.isInstance(argument)
          || (argument instanceof LeasedQuery leased && message.isInstance(leased.query()));
    }

    void awaitOne() {
      Void _ = Waiting.on(caught, Stage.WAIT_MAX, "waiting for a " + message.getSimpleName());
    }

    void release() {
      released.complete(null);
    }
  }

  Hold hold(Class<?> message) {
    return add(new Hold(message, false));
  }

  /** Also the answers to what has been sent already. */
  Hold holdAnswersTo(Class<?> message) {
    return add(new Hold(message, true));
  }

  private Hold add(Hold hold) {
    holds.add(hold);
    return hold;
  }

  void releaseAll() {
    holds.forEach(Hold::release);
  }

  /** The same part, with all its interfaces, at the other end of this wire. */
  <T> T to(Class<T> type, T part) {
    InvocationHandler handler =
        (_, method, arguments) -> {
          if (arguments == null || method.getReturnType() != CompletableFuture.class) {
            return method.invoke(part, arguments);
          }
          return passage(arguments, false)
              .thenCompose(_ -> send(part, method, arguments))
              .thenCompose(answer -> passage(arguments, true).thenApply(_ -> answer));
        };
    return type.cast(
        Proxy.newProxyInstance(type.getClassLoader(), part.getClass().getInterfaces(), handler));
  }

  private static CompletableFuture<?> send(Object part, Method method, Object[] arguments) {
    try {
      return (CompletableFuture<?>) Objects.requireNonNull(method.invoke(part, arguments));
    } catch (ReflectiveOperationException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletableFuture<Void> passage(Object[] arguments, boolean isAnswer) {
    for (Hold hold : holds) {
      if (hold.ofAnswers == isAnswer
          && !hold.released.isDone()
          && Arrays.stream(arguments).anyMatch(hold::matches)) {
        hold.caught.complete(null);
        return hold.released;
      }
    }
    return CompletableFuture.completedFuture(null);
  }
}
