package io.distfs.shared.transport;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.runtime.Scheduler;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What the connections of one client have observed about its network link. Thread-safe. */
public final class LinkMonitor {
  private final Set<HostPort> localPeers = ConcurrentHashMap.newKeySet();
  private final Set<HostPort> acceptingPeers = ConcurrentHashMap.newKeySet();
  private final Set<HostPort> connectingPeers = ConcurrentHashMap.newKeySet();
  private volatile boolean remote;
  private volatile long backlogNanos = Scheduler.current().nanos();

  /** Whether any connection has gone to another machine. */
  public boolean isRemote() {
    return remote;
  }

  /** Records a connection to another machine. */
  public void connectedRemotely() {
    remote = true;
  }

  /** Whether the last connection to this peer stayed within the machine. */
  public boolean isLocal(HostPort peer) {
    return localPeers.contains(peer);
  }

  /** Records whether a connection stays within the machine. */
  public void connected(HostPort peer, boolean local) {
    boolean _ = local ? localPeers.add(peer) : localPeers.remove(peer);
  }

  /**
   * Whether the peer has accepted the last connection, and has neither closed it nor been refused.
   * If such a peer does not respond, it is busy or paused, and its address is not wrong.
   */
  public boolean accepts(HostPort peer) {
    return acceptingPeers.contains(peer);
  }

  /** Records what {@link #accepts} returns. */
  public void accepting(HostPort peer, boolean accepts) {
    boolean _ = accepts ? acceptingPeers.add(peer) : acceptingPeers.remove(peer);
    connectingPeers.remove(peer);
  }

  /**
   * Whether a first attempt to connect has no outcome yet. It resolves the name and loads the key,
   * so the delay may be this machine's own.
   */
  public boolean isConnecting(HostPort peer) {
    return connectingPeers.contains(peer);
  }

  /** Records such an attempt, which {@link #accepting} ends. */
  void connecting(HostPort peer) {
    connectingPeers.add(peer);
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
