package io.distfs.server.repair;

import io.distfs.rules.row.BlockRow;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.HealingChange;
import java.util.List;

/**
 * One step for one block: every target confirms an intact replica, fetching it if need be, and then
 * one log entry changes the row. Immutable.
 *
 * @param row as it was when the step was planned
 * @param dropped servers that the entry takes out of the row, or whose stray it deletes
 */
record Action(Priority priority, BlockRow row, List<ServerId> targets, List<ServerId> dropped) {
  BlockId block() {
    return row.block();
  }

  int bytes() {
    return row.info().length();
  }

  /** The targets that the row does not list yet. */
  List<ServerId> added() {
    return targets.stream().filter(id -> !row.info().servers().contains(id)).toList();
  }

  HealingChange.ReplicaUpdate update() {
    return new HealingChange.ReplicaUpdate(block(), row.version(), targets, dropped);
  }
}
