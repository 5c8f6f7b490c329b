package io.distfs.shared.transport;

import org.jspecify.annotations.Nullable;

/** What a frame asks for; the number is one byte on the wire and never given to another kind. */
public enum MessageKind {
  /** First frame of a connection, both ways: versions, cluster, who I am. */
  HELLO(1),
  /** A {@code Command} for the replicated log; the reply is its {@code Outcome}. */
  MUTATE(2),
  /** A {@code Query}; the reply is its {@code Answer}. */
  QUERY(3),
  /** A session is alive; the reply tells of orphans and the cluster's epoch. */
  KEEP_ALIVE(4),
  /** The cluster map, the leader, and each server's state. */
  CLUSTER(5),
  /** One piece of a block on its way along the chain; only the last piece is answered. */
  BLOCK_PIECE(6),
  /** A range of a block with its checksums. */
  BLOCK_READ(7),
  /** A block that no command will name: delete it. */
  BLOCK_ABANDON(8),
  /** A server tells the leader of itself: space, health. */
  SERVER_REPORT(9),
  /** A message of the Raft engine. */
  RAFT(10),
  /** Checks the whole metadata structure on the server asked. */
  VERIFY(11),
  /** A session waits for a lock; the leader holds the reply back for a while. */
  AWAIT_LOCK(14),
  /** A session no longer waits for a lock. */
  WITHDRAW_LOCK(15),
  /** Where a block lies on the server's disk, for a client on the same machine. */
  BLOCK_LOCATE(16),
  /** Several ranges of blocks, with a status and checksums for each. */
  BLOCK_READV(17),
  /** Several small blocks on their way along one chain, with a status for each. */
  BLOCK_BATCH(18),
  /** The rules of a newer version begin to count: on the admin socket, from there to the leader. */
  UPGRADE(20),
  /** The leader orders a copy of a block from the server that is to have it. */
  BLOCK_COPY(21),
  /** A server tells the leader which blocks it has lost. */
  COPIES_LOST(22),
  /** A server without a memory asks for a number; on the admin socket only. */
  ADMIT(23),
  /** A machine shows a token, and is known by its key from then on. */
  ENROLL(24),
  /** A command that changes the cluster: on the admin socket, and from there to the leader. */
  ADMIN(25),
  /** From a server, unrequested: a slow request is advancing. */
  PROGRESS(31),
  /** A server tells the leader of replicas that it holds and their rows do not list. */
  STRAY_REPLICAS(26),
  /** A {@code ServerRequest}: on the admin socket, and from there to the leader. */
  SERVER_ADMIN(27),
  /** As {@link #KEEP_ALIVE}, of a session that has leases. */
  LEASED_KEEP_ALIVE(32),
  /** As {@link #QUERY}, with leases of what the answer tells. */
  LEASED_QUERY(33),
  /** As {@link #MUTATE}, with leases of what was changed. */
  LEASED_MUTATE(34),
  /** A session waits to be told which leases to give back; the leader holds the reply back. */
  AWAIT_RECALL(35),
  /** A session has given leases back. */
  RECALLED(36),
  /** A session waits for leases of others to end; the leader holds the reply back. */
  AWAIT_LEASE(37),
  /** The leader has all mounts commit what they have acknowledged, and names those that do not. */
  FLUSH_MOUNTS(39),
  /** A mount tells the leader of its load. */
  MOUNT_REPORT(80),
  /** Asks the leader for sessions, locks and leases, without recalling any. */
  INSPECT(81),
  /**
   * Starts or polls the eviction of a session: on the admin socket, and from there to the leader.
   */
  EVICT(82),
  /** The requests and bytes that one server has handled. */
  SERVER_LOAD(83),
  /** On a mount's control socket: its blocked and recent slow calls. */
  MOUNT_CALLS(84),
  /** On a mount's control socket: its calls during an interval. */
  MOUNT_LOAD(85),
  /** On a process's Unix socket: its metrics. */
  METRICS(86),
  /** On a process's Unix socket: a thread dump. */
  THREADS(87),
  /** Starts or polls a maintenance job: on the admin socket, and from there to the leader. */
  MAINTAIN(50),
  /** Asks the leader what background work is under way. */
  ACTIVITIES(51),
  /** Asks a server for the cluster's health as it sees it. */
  HEALTH(70),
  /** Asks a server for its clock and the state of its disk. */
  VITALS(71),
  /** Asks a server for the history of the cluster's events. */
  EVENTS(72),
  /** The samples of the dashboard's charts. */
  HISTORY(79),
  /** A range of a replica as it is, damaged or not, with the checksums of the whole block. */
  BLOCK_SALVAGE(52),
  /** The leader has a server assemble a new block from ranges of others. */
  BLOCK_BUILD(53),
  /** The leader has a server write a block in another storage class. */
  BLOCK_MOVE(90),
  /** That server has another store a shard, and read it back from its device. */
  SHARD_WRITE(91),
  /** A server whose state may lag asks the leader for a block's row. */
  BLOCK_ROW(92),
  /** A {@code StoreRequest}: on the admin socket, and from there to the leader. */
  STORE_ADMIN(93),
  /** Reads or changes the records of backups: on the admin socket, and from there to the leader. */
  BACKUP_STATE(94),
  /** On the admin socket: an {@code ObjectRequest}. */
  BACKUP_OBJECT(95),
  /** A {@code DiskRequest}: on the admin socket, and from there to the server that has the disk. */
  DISK_ADMIN(60),
  /** On the admin socket: has the server make a checkpoint of its metadata. */
  BACKUP(61),
  /** The leader starts or polls a server's scrub. */
  SCRUB(54),
  /** A server that rebuilds its metadata has a peer take a snapshot and keep it for download. */
  OFFER_SNAPSHOT(55),
  /** A server has a peer sign its key. */
  ENDORSE(56),
  /** A server shows such signatures to a peer that may not know its key. */
  PRESENT_KEY(57);

  private static final int NUMBER_LIMIT = 256;
  private static final @Nullable MessageKind[] BY_NUMBER = index();

  private final int number;

  MessageKind(int number) {
    this.number = number;
  }

  /** The number on the wire. */
  public int number() {
    return number;
  }

  /** The kind of a number, or null. */
  public static @Nullable MessageKind of(int number) {
    return number >= 0 && number < NUMBER_LIMIT ? BY_NUMBER[number] : null;
  }

  private static @Nullable MessageKind[] index() {
    @Nullable MessageKind[] index = new @Nullable MessageKind[NUMBER_LIMIT];
    for (MessageKind kind : values()) {
      index[kind.number] = kind;
    }
    return index;
  }
}
