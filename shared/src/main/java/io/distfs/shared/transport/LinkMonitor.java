package io.distfs.shared.transport;

/** What the connections of one client have observed about its network link. Thread-safe. */
public final class LinkMonitor {
  private volatile boolean remote;
  private volatile long backlogNanos = System.nanoTime();

  /** Whether any connection has gone to another machine. */
  public boolean isRemote() {
    return remote;
  }

  /** Records a connection to another machine. */
  public void connectedRemotely() {
    remote = true;
  }

  /** When outgoing bytes were last seen queued and moving, by {@link System#nanoTime}. */
  public long backlogNanos() {
    return backlogNanos;
  }

  /** Records that outgoing bytes are queued and moving. */
  public void backlogMoved(long nowNanos) {
    backlogNanos = nowNanos;
  }
}
