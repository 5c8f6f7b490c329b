package io.distfs.server.raft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.RepeatedTimer;

/**
 * Starts the election timer of a server that starts as a learner, which JRaft leaves off. Such a
 * server would name a dead leader for ever. Once promoted it would never campaign, and would block
 * the election if its vote were needed and its log the longest.
 *
 * <p>The timer is harmless on a learner, because JRaft campaigns only on a server that its own log
 * lists as a voter. JRaft itself leaves it running on a demoted voter, but has no method that
 * starts it.
 */
final class ElectionTimer {
  private ElectionTimer() {}

  static void start(NodeImpl node) {
    JRaftFields.get(node, "electionTimer", RepeatedTimer.class).start();
  }
}
