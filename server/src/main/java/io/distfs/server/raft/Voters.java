package io.distfs.server.raft;

import io.distfs.shared.id.ServerId;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Who votes in the consensus group. Thread-safe. */
public interface Voters {
  /**
   * The group as this server, which leads, has it in its log.
   *
   * @throws io.distfs.shared.transport.NotLeaderException if it does not lead
   */
  Set<ServerId> voters();

  /** The newest configuration in this server's log, committed or not; on any server. */
  RaftGroup group();

  /**
   * Changes voters and learners. A new voter first catches up, without a vote. Only one change at a
   * time.
   *
   * @return completes when the target is in force; or exceptionally FsException EAGAIN if a new
   *     voter could not be reached, or this server does not lead. A server that was to change its
   *     role may then have none
   */
  CompletableFuture<Void> reconfigure(RaftGroup target);

  /**
   * Keeps more of the log, for a learner that downloads a snapshot. A successful {@link
   * #reconfigure} ends that too.
   */
  void retainLog(boolean isNeeded);
}
