package io.distfs.integration.simulation;

import java.util.ArrayList;
import java.util.List;

/** A machine on the simulated network. It outlasts its processes. */
final class Host {
  final String name;

  /** Hosts that nothing from here reaches, each as often as it was cut off. */
  final List<Host> cutFrom = new ArrayList<>();

  /** Without power, or suspended: it neither sends nor refuses anything. */
  boolean isOffline;

  /** What its messages take longer, at most. */
  long delayNanos;

  Host(String name) {
    this.name = name;
  }

  boolean reaches(Host other) {
    return equals(other) || (!isOffline && !other.isOffline && !cutFrom.contains(other));
  }

  @Override
  public String toString() {
    return name;
  }
}
