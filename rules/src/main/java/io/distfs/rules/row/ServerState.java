package io.distfs.rules.row;

/**
 * The replicated flags of a server in the cluster map. Immutable.
 *
 * @param out unresponsive for so long that its replicas no longer count
 * @param draining its replicas are moved to other servers
 * @param leaving it loses its vote and is then removed
 * @param quietUntilSeconds Unix time before which it is not marked out
 */
public record ServerState(boolean out, boolean draining, boolean leaving, long quietUntilSeconds) {
  /** A server in normal service. */
  public static final ServerState NORMAL = new ServerState(false, false, false, 0);

  /** Whether new replicas may be placed on it. */
  public boolean acceptsBlocks() {
    return !out && !isDeparting();
  }

  /** Whether an administrator is taking it out of service. */
  public boolean isDeparting() {
    return draining || leaving;
  }

  /** The same, marked out or not. */
  public ServerState withOut(boolean value) {
    return new ServerState(value, draining, leaving, quietUntilSeconds);
  }

  /** The same, draining or not. */
  public ServerState withDraining(boolean value) {
    return new ServerState(out, value, leaving, quietUntilSeconds);
  }

  /** The same, being removed. */
  public ServerState asLeaving() {
    return new ServerState(out, draining, true, quietUntilSeconds);
  }

  /** The same with another end of its maintenance window. */
  public ServerState withQuietUntil(long seconds) {
    return new ServerState(out, draining, leaving, seconds);
  }
}
