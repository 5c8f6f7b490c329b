package io.distfs.shared.transport;

/** Which requests a read-only key may send, of those that {@link KeyRules} admits. Stateless. */
final class ReadOnlyRequests {
  private ReadOnlyRequests() {}

  /** No default: a new kind must not compile until it is decided here. */
  static boolean permits(MessageKind kind) {
    return switch (kind) {
      case HELLO,
          ENROLL,
          CLUSTER,
          QUERY,
          LEASED_QUERY,
          BLOCK_READ,
          BLOCK_READV,
          BLOCK_LOCATE,
          VITALS,
          HEALTH,
          EVENTS,
          ACTIVITIES,
          INSPECT,
          SERVER_LOAD,
          FLUSH_MOUNTS ->
          true;
      // For its own sessions; the leader checks each mutation and lock.
      case MUTATE,
          LEASED_MUTATE,
          KEEP_ALIVE,
          LEASED_KEEP_ALIVE,
          AWAIT_LOCK,
          WITHDRAW_LOCK,
          AWAIT_RECALL,
          RECALLED,
          MOUNT_REPORT ->
          true;
      // They write blocks, recall the leases of others, or append to the log.
      case BLOCK_PIECE, BLOCK_BATCH, BLOCK_ABANDON, AWAIT_LEASE, VERIFY -> false;
      // For servers and Unix sockets.
      case SERVER_REPORT,
          RAFT,
          UPGRADE,
          BLOCK_COPY,
          COPIES_LOST,
          ADMIT,
          ADMIN,
          PROGRESS,
          STRAY_REPLICAS,
          SERVER_ADMIN,
          EVICT,
          MOUNT_CALLS,
          MOUNT_LOAD,
          METRICS,
          THREADS,
          MAINTAIN,
          HISTORY,
          BLOCK_SALVAGE,
          BLOCK_BUILD,
          BLOCK_MOVE,
          SHARD_WRITE,
          BLOCK_ROW,
          STORE_ADMIN,
          BACKUP_STATE,
          BACKUP_OBJECT,
          DISK_ADMIN,
          BACKUP,
          SCRUB,
          OFFER_SNAPSHOT,
          ENDORSE,
          PRESENT_KEY ->
          false;
    };
  }
}
