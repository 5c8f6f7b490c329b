package io.distfs.server.raft;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.config.TimeSpan;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Futures;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells of other servers that do not answer: once when that begins, once a minute while it lasts,
 * and when it is over. JRaft would tell of each of some messages a second. Thread-safe.
 */
final class PeerLog {
  /** What is over sooner is nobody's business: one late answer, or a restart of the connection. */
  static final Duration TOLD_AFTER = Duration.ofSeconds(2);

  static final Duration AGAIN_AFTER = Duration.ofMinutes(1);

  private static final Logger LOG = LoggerFactory.getLogger(PeerLog.class);

  private final LongSupplier nanoClock;
  private final Map<HostPort, Peer> peers = new ConcurrentHashMap<>();

  /** One other server. Guarded by itself, but for {@code silent}. */
  private static final class Peer {
    private volatile boolean silent = true;
    private boolean known;
    private boolean told;
    private long since;
    private long toldAt;
  }

  PeerLog(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** A message has its answer, or will have none. */
  void ended(HostPort address, @Nullable Throwable failure) {
    Peer peer = peers.get(address);
    if (peer == null) {
      peer = peers.computeIfAbsent(address, _ -> beginning());
    }
    if (failure == null) {
      if (peer.silent) { // hardly ever: this is asked for each answer
        answered(address, peer);
      }
      return;
    }
    Throwable cause = Futures.cause(failure);
    if (cause instanceof FsException error
        && (error.errno() == Errno.EHOSTDOWN || error.errno() == Errno.ETIMEDOUT)) {
      failed(address, peer, error.detail());
    }
  }

  private Peer beginning() {
    Peer peer = new Peer();
    peer.since = nanoClock.getAsLong();
    return peer;
  }

  private void answered(HostPort address, Peer peer) {
    synchronized (peer) {
      if (peer.told) {
        LOG.info("server at {} responds again after {}", address, silence(peer));
      }
      peer.silent = false;
      peer.known = true;
      peer.told = false;
    }
  }

  private void failed(HostPort address, Peer peer, String reason) {
    synchronized (peer) {
      long now = nanoClock.getAsLong();
      if (!peer.silent) {
        peer.silent = true;
        peer.since = now;
      }
      if (!peer.told && now - peer.since >= TOLD_AFTER.toNanos()) {
        peer.told = true;
        peer.toldAt = now;
        if (peer.known) {
          LOG.warn("server at {} does not respond: {}", address, reason);
        } else { // as when all are started, one after the other
          LOG.info("server at {} does not respond yet: {}", address, reason);
        }
      } else if (peer.told && now - peer.toldAt >= AGAIN_AFTER.toNanos()) {
        peer.toldAt = now;
        LOG.warn("server at {} has not responded for {}: {}", address, silence(peer), reason);
      }
    }
  }

  private String silence(Peer peer) {
    Duration silent = Duration.ofNanos(nanoClock.getAsLong() - peer.since);
    return TimeSpan.text(Duration.ofSeconds(silent.toSeconds()));
  }
}
