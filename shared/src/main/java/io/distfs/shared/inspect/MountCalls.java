package io.distfs.shared.inspect;

import java.util.List;

/**
 * The calls that wait on a mount, longest first, and its recent slow ones, latest first. Immutable.
 */
public record MountCalls(List<SlowCall> waiting, List<SlowCall> recent) {
  public MountCalls {
    waiting = List.copyOf(waiting);
    recent = List.copyOf(recent);
  }
}
