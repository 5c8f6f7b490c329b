package io.distfs.shared.transport;

import io.distfs.shared.cache.LruMap;
import java.net.InetAddress;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Places for connections whose key the cluster does not know, or not yet: few, so that they cost a
 * bounded amount of memory, and none that a server of the cluster needs, or a machine that has
 * proved its key before. Thread-safe.
 *
 * <p>Many clients may share an address, and connect at the same moment. An address that has proved
 * a key therefore gets places beyond its own, from a pool that no address depends on.
 */
final class Strangers {
  /** From one address. */
  static final int FROM_ONE_MAX = 16;

  /** In all, of each {@link Origin}. */
  static final int MAX = 1_024;

  /** Addresses that are remembered, those that proved a key last. */
  static final int FAMILIAR_MAX = 16_384;

  /** What is known of an address; none takes the places of another. */
  private enum Origin {
    SERVER,
    FAMILIAR,
    UNKNOWN,
    /** Familiar, and beyond {@link Strangers#FROM_ONE_MAX}. */
    CROWDED
  }

  private final Supplier<Set<InetAddress>> servers;
  private final Map<InetAddress, Integer> taken = new HashMap<>();
  private final Map<Origin, Integer> takenInAll = new EnumMap<>(Origin.class);
  private final SequencedSet<InetAddress> familiar =
      Collections.newSequencedSetFromMap(new LruMap<>(FAMILIAR_MAX, LruMap.Use.INSERTION));

  /**
   * @param servers where the cluster's servers are
   */
  Strangers(Supplier<Set<InetAddress>> servers) {
    this.servers = servers;
  }

  /** A place for a connection from there, to be given back; null if there is none. */
  @Nullable Place enter(InetAddress from) {
    boolean isServers = servers.get().contains(from);
    synchronized (this) {
      Origin origin =
          isServers ? Origin.SERVER : familiar.contains(from) ? Origin.FAMILIAR : Origin.UNKNOWN;
      int before = taken.getOrDefault(from, 0);
      if (before >= FROM_ONE_MAX && familiar.contains(from)) {
        origin = Origin.CROWDED;
      } else if (before >= FROM_ONE_MAX) {
        return null;
      }
      if (takenInAll.getOrDefault(origin, 0) >= MAX) {
        return null;
      }
      if (origin != Origin.CROWDED) {
        taken.put(from, before + 1);
      }
      takenInAll.merge(origin, 1, Integer::sum);
      return new Place(from, origin);
    }
  }

  private synchronized void leave(InetAddress from, Origin origin) {
    if (origin != Origin.CROWDED) {
      taken.computeIfPresent(from, (address, places) -> places == 1 ? null : places - 1);
    }
    takenInAll.merge(origin, -1, Integer::sum);
  }

  private synchronized void remember(InetAddress from) {
    familiar.addLast(from);
  }

  /** One connection's. Thread-safe. */
  final class Place {
    private final InetAddress from;
    private final Origin origin;
    private final AtomicBoolean left = new AtomicBoolean();

    private Place(InetAddress from, Origin origin) {
      this.from = from;
      this.origin = origin;
    }

    /** Gives it back, as the cluster knows the connection's key. */
    void leaveAsKnown() {
      remember(from);
      leave();
    }

    /** Gives it back, once. */
    void leave() {
      if (left.compareAndSet(false, true)) {
        Strangers.this.leave(from, origin);
      }
    }
  }
}
