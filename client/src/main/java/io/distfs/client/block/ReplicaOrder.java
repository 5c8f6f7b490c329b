package io.distfs.client.block;

import io.distfs.shared.id.ServerId;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The order in which this client reads a block's replicas. Thread-safe.
 *
 * <p>It stays with one server, because requests on one connection share their system calls and
 * wake-ups. Each client ranks the servers differently, so many clients spread over all of them.
 */
final class ReplicaOrder {
  /** With more in flight, a connection gains nothing from further requests. */
  static final int LOAD_MAX = 32;

  /** A read counts once for each so many bytes, so that the limit is also 8 MiB. */
  private static final int LOAD_UNIT_BYTES = 256 << 10;

  private final ServerHealth health;
  private final long seed = Scheduler.current().random().nextLong();
  private final AtomicInteger turn = new AtomicInteger();

  /** What is known of a server, fixed before the sort, which other reads must not disturb. */
  private record Candidate(ServerId server, int penalty, int load, long rank) {}

  ReplicaOrder(ServerHealth health) {
    this.health = health;
  }

  static int loadOf(int readBytes) {
    return Math.max(1, Math.ceilDiv(readBytes, LOAD_UNIT_BYTES));
  }

  /**
   * Live servers first, and slow ones last of those. If the preferred one is congested, the least
   * loaded leads, and equal ones alternate.
   */
  List<ServerId> of(List<ServerId> replicas, int readBytes) {
    List<Candidate> order = new ArrayList<>(replicas.size());
    for (ServerId server : replicas) {
      int penalty = !health.live(server) ? 2 : health.isSlow(server, replicas) ? 1 : 0;
      long rank = new SplittableRandom(seed + server.value()).nextLong();
      order.add(new Candidate(server, penalty, health.load(server), rank));
    }
    Comparator<Candidate> byHealth = Comparator.comparingInt(Candidate::penalty);
    order.sort(byHealth.thenComparingLong(Candidate::rank));
    if (!order.isEmpty() && isCongested(order.getFirst(), readBytes)) {
      Collections.rotate(order, turn.getAndIncrement() & 0xFF);
      order.sort(byHealth.thenComparingInt(Candidate::load));
    }
    return order.stream().map(Candidate::server).toList();
  }

  private boolean isCongested(Candidate candidate, int readBytes) {
    return candidate.load >= LOAD_MAX
        || health.readTimes().isCongested(candidate.server, readBytes);
  }
}
