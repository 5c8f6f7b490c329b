package io.distfs.server.assembly;

import io.distfs.server.lease.GrantPolicy;
import io.distfs.server.raft.RaftEngine;
import io.distfs.server.raft.RaftSettings;
import io.distfs.server.raft.ReplicatedState;
import io.distfs.server.repair.CopyClient;
import io.distfs.shared.health.Vitals;
import io.distfs.shared.message.ServerReport;
import java.time.Duration;

/**
 * Parts of a server that can be others than usual: tests put in some that break a promise, to see
 * whether it is noticed. Each method gets the usual part and gives the one to take.
 */
public interface ServerParts {
  /** Those of the product. */
  ServerParts USUAL = new ServerParts() {};

  /** What the server runs on. */
  default Platform platform() {
    return new SystemPlatform();
  }

  /** How the server's member of the consensus group runs. */
  default RaftSettings raft(RaftSettings usual) {
    return usual;
  }

  /** What the log is applied to. */
  default ReplicatedState state(ReplicatedState usual) {
    return usual;
  }

  /** What changes go through, and what reads ask whether this server leads. */
  default RaftEngine engine(RaftEngine usual) {
    return usual;
  }

  /**
   * After how long the state notes how far the servers' logs went, so that old copies are known.
   */
  default Duration logNotes(Duration usual) {
    return usual;
  }

  /** Which leases the leader withholds; called for each term. */
  default GrantPolicy grantPolicy(GrantPolicy usual) {
    return usual;
  }

  /** Who has other servers copy blocks. */
  default CopyClient copies(CopyClient usual) {
    return usual;
  }

  /** What the server reports of its space and blocks. */
  default ServerReport report(ServerReport usual) {
    return usual;
  }

  /** What the server reports of its disk and clock. */
  default Vitals vitals(Vitals usual) {
    return usual;
  }
}
