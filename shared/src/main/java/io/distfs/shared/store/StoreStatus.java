package io.distfs.shared.store;

/**
 * A line of {@code distfs stores}. Immutable.
 *
 * @param detail why it is not {@link State#OK}, or why the cluster {@linkplain #isBehind is
 *     behind}; else empty
 */
public record StoreStatus(
    String name, String endpoint, String bucket, String prefix, State state, String detail) {
  /** The result of the leader's last request. The name is what goes over the wire. */
  public enum State {
    OK,
    UNREACHABLE,
    DENIED,
    /** A new leader has no response yet. */
    UNKNOWN
  }

  /**
   * Whether the store responds, and has seen newer metadata than the cluster's. It is no state of
   * its own, because released commands reject an unknown one.
   */
  public boolean isBehind() {
    return state == State.OK && !detail.isEmpty();
  }
}
