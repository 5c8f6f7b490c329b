package io.distfs.integration.simulation;

import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.transport.MessageKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A machine on the simulated network. It outlasts its processes. */
final class Host {
  final String name;

  /** Hosts that nothing from here reaches, each as often as it was cut off. */
  final List<Host> cutFrom = new ArrayList<>();

  /** Without power, or suspended: it neither sends nor refuses anything. */
  boolean isOffline;

  /** What its messages take longer, at most. */
  long delayNanos;

  /** For how long each request of a client occupies its event loop. */
  long requestNanos;

  final List<Delay> delays = new ArrayList<>();

  /** Told of each request that it sends, and (true) of each response that it gets. */
  final List<BiConsumer<MessageKind, Boolean>> observers = new ArrayList<>();

  /** What its connections prove, as TLS would; null for those of a server's own machine. */
  @Nullable KeyId key;

  @Nullable KeyHolder holder;

  Host(String name) {
    this.name = name;
  }

  boolean reaches(Host other) {
    return equals(other) || (!isOffline && !other.isOffline && !cutFrom.contains(other));
  }

  /** Runs a delivery now, or when a delay ends. */
  void pass(MessageKind kind, boolean isResponse, Runnable delivery) {
    observers.forEach(observer -> observer.accept(kind, isResponse));
    if (delays.stream().noneMatch(delay -> delay.holds(kind, isResponse, delivery))) {
      delivery.run();
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
