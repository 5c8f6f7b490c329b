package io.distfs.shared.message;

import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import java.util.List;

/** A change that the leader commits to repair, move or trim replicas. Internal. Immutable. */
public sealed interface HealingChange {
  /** Changes rows of the block table. An update that is stale or unsafe is skipped. */
  record UpdateReplicas(List<ReplicaUpdate> updates) implements HealingChange {
    /** Greatest number of rows in one command. */
    public static final int ROWS_MAX = 256;

    public UpdateReplicas {
      updates = List.copyOf(updates);
    }
  }

  /**
   * One row of {@link UpdateReplicas}.
   *
   * @param version of the row before the replicas were verified
   * @param verified servers that have since confirmed a durable, intact replica
   * @param dropped servers that are to delete theirs, whether the row lists them or not
   */
  record ReplicaUpdate(
      BlockId block, long version, List<ServerId> verified, List<ServerId> dropped) {
    public ReplicaUpdate {
      verified = List.copyOf(verified);
      dropped = List.copyOf(dropped);
    }
  }

  /**
   * Records other servers for uncommitted blocks, and has a draining server delete its replicas.
   *
   * @param epoch of the map before the copies were made; EAGAIN if it has changed
   */
  record MoveUploads(ServerId from, long epoch, List<Upload> uploads) implements HealingChange {
    /** Greatest number of blocks in one command. */
    public static final int BLOCKS_MAX = 8;

    public MoveUploads {
      uploads = List.copyOf(uploads);
    }
  }

  /** A block in a session's open grant, with the servers that have confirmed a durable replica. */
  record Upload(SessionId session, BlockId block, List<ServerId> servers) {
    public Upload {
      servers = List.copyOf(servers);
    }
  }

  /** Marks replicas as missing or damaged. They stay listed and keep their bytes. */
  record MarkBad(LostCopies replicas) implements HealingChange {}

  /** Gives up waiting for an unresponsive server, or counts its replicas again. */
  record SetOut(ServerId server, boolean out) implements HealingChange {}

  /** Starts or cancels a drain. EINVAL if fewer servers than replicas would remain. */
  record SetDraining(ServerId server, boolean draining) implements HealingChange {}

  /** Keeps a server from being marked out for this long from now; 0 ends that. */
  record SetQuiet(ServerId server, long seconds) implements HealingChange {}

  /** Publishes a server's weight on the ring and its failure domain. */
  record SetPlacement(ServerId server, int weight, String domain) implements HealingChange {}

  /**
   * Begins the removal of a server, irrevocably. EINVAL if fewer servers than replicas would
   * remain.
   *
   * @param epoch of the map for which the leader checked the removal; EAGAIN if it has changed
   */
  record Leave(ServerId server, long epoch) implements HealingChange {}

  /** Removes a leaving server, which no longer votes, and its key. */
  record Retire(ServerId server) implements HealingChange {}
}
