package io.distfs.client.admin;

import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.shared.runtime.RetryPolicy;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * Applies a {@link RetryPolicy} without throwing InterruptedException, which the released methods
 * of this package do not declare. Stateless.
 */
final class AdminRetries {
  private AdminRetries() {}

  static <T> T call(RetryPolicy policy, Supplier<T> request, RetryPolicy.Condition condition) {
    return policy.call(request, condition, ClientClock.system()::runningNanos, Waiting::pause);
  }

  /**
   * Looks for the leader before each attempt, instead of pausing. A failure to find it is final,
   * because that search has waited already.
   *
   * @param request gets the leader and the number of the attempt, from 1
   * @param allowsRetry gets the same for an attempt that failed
   */
  static <L, T> T atLeader(
      RetryPolicy policy,
      Supplier<L> findLeader,
      BiFunction<L, Integer, T> request,
      BiPredicate<L, Integer> allowsRetry) {
    AtomicReference<L> leader = new AtomicReference<>(findLeader.get());
    AtomicInteger attempts = new AtomicInteger();
    return policy.call(
        () -> request.apply(leader.get(), attempts.incrementAndGet()),
        (_, attempt) -> allowsRetry.test(leader.get(), attempt),
        System::nanoTime,
        _ -> leader.set(findLeader.get()));
  }
}
