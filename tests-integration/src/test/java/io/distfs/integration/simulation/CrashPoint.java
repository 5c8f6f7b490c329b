package io.distfs.integration.simulation;

import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.MessageKind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/** Aims a fault at one moment of a pack or move, which lasts too briefly to be hit by chance. */
final class CrashPoint {
  private static final Duration WAIT_MAX = Duration.ofSeconds(3);
  private static final List<MessageKind> ORDERS =
      List.of(
          MessageKind.BLOCK_BUILD,
          MessageKind.BLOCK_MOVE,
          MessageKind.BLOCK_MOVE,
          MessageKind.SHARD_WRITE,
          MessageKind.BLOCK_COPY);
  private static final List<Action> FAULTS =
      List.of(
          Action.CUT_POWER,
          Action.CUT_POWER,
          Action.KILL_SERVER,
          Action.PAUSE_SERVER,
          Action.CHANGE_LEADER,
          Action.ISOLATE_SERVER,
          Action.BLACKOUT);

  private CrashPoint() {}

  /**
   * Waits for an order or its response, and up to about one commit longer. Returns the fault that
   * is due then.
   */
  static Optional<Step> await(Cluster cluster, Step step) {
    RandomGenerator random = step.random();
    MessageKind awaited = ORDERS.get(random.nextInt(ORDERS.size()));
    boolean awaitsResponse = random.nextBoolean();
    CompletableFuture<Boolean> reached = new CompletableFuture<>();
    BiConsumer<MessageKind, Boolean> observer =
        (kind, isResponse) -> {
          if (kind == awaited && isResponse == awaitsResponse) {
            reached.complete(true);
          }
        };
    cluster.servers.forEach(server -> server.host.observers.add(observer));
    boolean isReached = Scheduler.current().completeOnTimeout(reached, false, WAIT_MAX).join();
    cluster.servers.forEach(server -> server.host.observers.remove(observer));
    if (!isReached) {
      return Optional.empty();
    }
    cluster.coverage.add(step.action());
    int commitMicros =
        cluster.scenario.get(Scenario.Knob.FSYNC_MICROS)
            + 2 * cluster.scenario.get(Scenario.Knob.LATENCY_MICROS);
    Cluster.sleep(Duration.ofNanos(1000L * random.nextInt(2 * commitMicros)));
    return Optional.of(
        new Step(
            step.atMillis(),
            FAULTS.get(random.nextInt(FAULTS.size())),
            step.actor(),
            step.target(),
            step.detail()));
  }
}
