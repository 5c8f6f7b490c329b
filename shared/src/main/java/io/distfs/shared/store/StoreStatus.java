package io.distfs.shared.store;

/**
 * A line of {@code distfs stores}. Immutable.
 *
 * @param detail why it is not {@link State#OK}; else empty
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
}
