package io.distfs.shared.transport;

import org.jspecify.annotations.Nullable;

/**
 * What a frame asks for, with the access control of that request. The number is one byte on the
 * wire and never given to another kind.
 *
 * <p>There is one constructor and no default, so that a kind does not compile until each property
 * is decided.
 */
public enum MessageKind {
  /** First frame of a connection, both ways: versions, cluster, who I am. */
  HELLO(1, Senders.ANY_KEY, ReadOnly.ALLOW, Scoped.ALLOW, Throttle.NONE, Route.TRANSPORT),
  /** A {@code Command} for the replicated log; the reply is its {@code Outcome}. */
  MUTATE(2, Senders.MOUNTS, ReadOnly.ALLOW, Scoped.TREE, Throttle.MUTATIONS, Route.LEADER),
  /** A {@code Query}; the reply is its {@code Answer}. */
  QUERY(3, Senders.KNOWN_KEYS, ReadOnly.ALLOW, Scoped.TREE, Throttle.QUERIES, Route.LEADER),
  /** A session is alive; the reply tells of orphans and the cluster's epoch. */
  KEEP_ALIVE(4, Senders.MOUNTS, ReadOnly.ALLOW, Scoped.SESSION, Throttle.KEEP_ALIVES, Route.LEADER),
  /** The cluster map, the leader, and each server's state. */
  CLUSTER(5, Senders.KNOWN_KEYS, ReadOnly.ALLOW, Scoped.ALLOW, Throttle.NONE, Route.DIRECT),
  /** One piece of a block on its way along the chain; only the last piece is answered. */
  BLOCK_PIECE(6, Senders.KNOWN_KEYS, ReadOnly.DENY, Scoped.GRANT, Throttle.NONE, Route.DIRECT),
  /** A range of a block with its checksums. */
  BLOCK_READ(7, Senders.KNOWN_KEYS, ReadOnly.ALLOW, Scoped.TICKET, Throttle.NONE, Route.DIRECT),
  /** A block that no command will name: delete it. */
  BLOCK_ABANDON(8, Senders.KNOWN_KEYS, ReadOnly.DENY, Scoped.GRANT, Throttle.NONE, Route.DIRECT),
  /** A server tells the leader of itself: space, health. */
  SERVER_REPORT(9, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** A message of the Raft engine. */
  RAFT(10, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** Checks the whole metadata structure on the server asked. */
  VERIFY(11, Senders.KNOWN_KEYS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.LEADER),
  /** A session waits for a lock; the leader holds the reply back for a while. */
  AWAIT_LOCK(14, Senders.MOUNTS, ReadOnly.ALLOW, Scoped.TREE, Throttle.NONE, Route.LEADER),
  /** A session no longer waits for a lock. */
  WITHDRAW_LOCK(15, Senders.MOUNTS, ReadOnly.ALLOW, Scoped.SESSION, Throttle.NONE, Route.LEADER),
  /** Where a block lies on the server's disk, for a client on the same machine. */
  BLOCK_LOCATE(16, Senders.MOUNTS, ReadOnly.ALLOW, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** Several ranges of blocks, with a status and checksums for each. */
  BLOCK_READV(17, Senders.KNOWN_KEYS, ReadOnly.ALLOW, Scoped.TICKET, Throttle.NONE, Route.DIRECT),
  /** Several small blocks on their way along one chain, with a status for each. */
  BLOCK_BATCH(18, Senders.KNOWN_KEYS, ReadOnly.DENY, Scoped.GRANT, Throttle.NONE, Route.DIRECT),
  /** The rules of a newer version begin to count: on the admin socket, from there to the leader. */
  UPGRADE(20, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.ADMIN_TO_LEADER),
  /** The leader orders a copy of a block from the server that is to have it. */
  BLOCK_COPY(21, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** A server tells the leader which blocks it has lost. */
  COPIES_LOST(22, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** A server without a memory asks for a number; on the admin socket only. */
  ADMIT(23, Senders.LOCAL, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.UNIX_SOCKET),
  /** A machine shows a token, and is known by its key from then on. */
  ENROLL(24, Senders.ANY_KEY, ReadOnly.ALLOW, Scoped.ALLOW, Throttle.NONE, Route.DIRECT),
  /** A command that changes the cluster: on the admin socket, and from there to the leader. */
  ADMIN(25, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.ADMIN_TO_LEADER),
  /** From a client, one-way: it no longer waits for the response to a request. */
  CANCEL(30, Senders.KNOWN_KEYS, ReadOnly.ALLOW, Scoped.ALLOW, Throttle.NONE, Route.TRANSPORT),
  /** From a server, unrequested: a slow request is advancing. */
  PROGRESS(31, Senders.LOCAL, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.TRANSPORT),
  /** A server tells the leader of replicas that it holds and their rows do not list. */
  STRAY_REPLICAS(26, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** A draining server tells the leader where it has copied uncommitted blocks. */
  UPLOADS_MOVED(28, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** A {@code ServerRequest}: on the admin socket, and from there to the leader. */
  SERVER_ADMIN(
      27, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.ADMIN_TO_LEADER),
  /** As {@link #KEEP_ALIVE}, of a session that has leases. */
  LEASED_KEEP_ALIVE(
      32, Senders.MOUNTS, ReadOnly.ALLOW, Scoped.SESSION, Throttle.KEEP_ALIVES, Route.LEADER),
  /** As {@link #QUERY}, with leases of what the answer tells. */
  LEASED_QUERY(33, Senders.MOUNTS, ReadOnly.ALLOW, Scoped.TREE, Throttle.QUERIES, Route.LEADER),
  /** As {@link #MUTATE}, with leases of what was changed. */
  LEASED_MUTATE(34, Senders.MOUNTS, ReadOnly.ALLOW, Scoped.TREE, Throttle.MUTATIONS, Route.LEADER),
  /** A session waits to be told which leases to give back; the leader holds the reply back. */
  AWAIT_RECALL(35, Senders.MOUNTS, ReadOnly.ALLOW, Scoped.SESSION, Throttle.NONE, Route.LEADER),
  /** A session has given leases back. */
  RECALLED(36, Senders.MOUNTS, ReadOnly.ALLOW, Scoped.SESSION, Throttle.NONE, Route.LEADER),
  /** A session waits for leases of others to end; the leader holds the reply back. */
  AWAIT_LEASE(37, Senders.MOUNTS, ReadOnly.DENY, Scoped.TREE, Throttle.NONE, Route.LEADER),
  /** The leader has all mounts commit what they have acknowledged, and names those that do not. */
  FLUSH_MOUNTS(39, Senders.MOUNTS, ReadOnly.ALLOW, Scoped.ALLOW, Throttle.FLUSHES, Route.LEADER),
  /** A session asks the leader to recall leases that it no longer uses. */
  LEASES_EVICTED(40, Senders.MOUNTS, ReadOnly.ALLOW, Scoped.SESSION, Throttle.NONE, Route.LEADER),
  /** A session asks the leader to recall the read leases of inodes that it may change soon. */
  RECALL_READERS(41, Senders.MOUNTS, ReadOnly.DENY, Scoped.TREE, Throttle.NONE, Route.LEADER),
  /** A mount tells the leader of its load. */
  MOUNT_REPORT(80, Senders.MOUNTS, ReadOnly.ALLOW, Scoped.SESSION, Throttle.QUERIES, Route.DIRECT),
  /** Asks the leader for sessions, locks and leases, without recalling any. */
  INSPECT(81, Senders.KNOWN_KEYS, ReadOnly.ALLOW, Scoped.NEVER, Throttle.QUERIES, Route.DIRECT),
  /**
   * Starts or polls the eviction of a session: on the admin socket, and from there to the leader.
   */
  EVICT(82, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.ADMIN_TO_LEADER),
  /** The requests and bytes that one server has handled. */
  SERVER_LOAD(83, Senders.KNOWN_KEYS, ReadOnly.ALLOW, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** On a mount's control socket: its blocked and recent slow calls. */
  MOUNT_CALLS(84, Senders.LOCAL, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.UNIX_SOCKET),
  /** On a mount's control socket: its calls during an interval. */
  MOUNT_LOAD(85, Senders.LOCAL, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.UNIX_SOCKET),
  /** On a process's Unix socket: its metrics. */
  METRICS(86, Senders.LOCAL, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.UNIX_SOCKET),
  /** On a process's Unix socket: a thread dump. */
  THREADS(87, Senders.LOCAL, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.UNIX_SOCKET),
  /** On a mount's control socket: whether it writes behind. */
  MOUNT_MODE(88, Senders.LOCAL, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.UNIX_SOCKET),
  /** Starts or polls a maintenance job: on the admin socket, and from there to the leader. */
  MAINTAIN(50, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.ADMIN_TO_LEADER),
  /** Asks the leader what background work is under way. */
  ACTIVITIES(51, Senders.KNOWN_KEYS, ReadOnly.ALLOW, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** Asks a server for the cluster's health as it sees it. */
  HEALTH(70, Senders.KNOWN_KEYS, ReadOnly.ALLOW, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** Asks a server for its clock and the state of its disk. */
  VITALS(71, Senders.KNOWN_KEYS, ReadOnly.ALLOW, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** Asks a server for the history of the cluster's events. */
  EVENTS(72, Senders.KNOWN_KEYS, ReadOnly.ALLOW, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** The samples of the dashboard's charts. */
  HISTORY(79, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** A range of a replica as it is, damaged or not, with the checksums of the whole block. */
  BLOCK_SALVAGE(52, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** The leader has a server assemble a new block from ranges of others. */
  BLOCK_BUILD(53, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** The leader has a server write a block in another storage class. */
  BLOCK_MOVE(90, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** That server has another store a shard, and read it back from its device. */
  SHARD_WRITE(91, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** A server whose state may lag asks the leader for a block's row. */
  BLOCK_ROW(92, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** A {@code StoreRequest}: on the admin socket, and from there to the leader. */
  STORE_ADMIN(
      93, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.ADMIN_TO_LEADER),
  /** Reads or changes the records of backups: on the admin socket, and from there to the leader. */
  BACKUP_STATE(
      94, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.ADMIN_TO_LEADER),
  /** Reads the notes of backups: on the admin socket, and from there to the leader. */
  BACKUP_NOTES(
      96, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.ADMIN_TO_LEADER),
  /** On the admin socket: an {@code ObjectRequest}. */
  BACKUP_OBJECT(95, Senders.LOCAL, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.UNIX_SOCKET),
  /** A {@code DiskRequest}: on the admin socket, and from there to the server that has the disk. */
  DISK_ADMIN(
      60, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.ADMIN_TO_SERVER),
  /** On the admin socket: has the server make a checkpoint of its metadata. */
  BACKUP(61, Senders.LOCAL, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.UNIX_SOCKET),
  /** The leader starts or polls a server's scrub. */
  SCRUB(54, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** A server that rebuilds its metadata has a peer take a snapshot and keep it for download. */
  OFFER_SNAPSHOT(55, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** A server has a peer sign its key. */
  ENDORSE(56, Senders.SERVERS, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.DIRECT),
  /** A server shows such signatures to a peer that may not know its key. */
  PRESENT_KEY(
      57, Senders.SERVERS_AND_UNKNOWN, ReadOnly.DENY, Scoped.NEVER, Throttle.NONE, Route.DIRECT);

  /** Which keys may send a kind from another machine. Local connections have no key to check. */
  enum Senders {
    /** Also keys that the cluster does not know; their requests must be short. */
    ANY_KEY,
    /** Servers and mounts. */
    KNOWN_KEYS,
    /** Servers, even if the receiver has not learned their key yet. */
    SERVERS_AND_UNKNOWN,
    SERVERS,
    MOUNTS,
    /** No other machine. */
    LOCAL
  }

  /** Whether a mount's read-only key may send a kind that {@link Senders} admits. */
  enum ReadOnly {
    /**
     * It only reads, or acts for the key's own sessions; the leader checks each mutation and lock.
     */
    ALLOW,
    /**
     * EROFS: it writes blocks, recalls the leases of others, appends to the log, or is not for
     * mounts.
     */
    DENY
  }

  /**
   * What confines a kind that a scoped key sends. All but {@link #NEVER} is checked by its handler.
   */
  public enum Scoped {
    /** It names nothing, and tells nothing of any file. */
    ALLOW,
    /** It acts only on a session, which must be the key's. */
    SESSION,
    /** As {@link #SESSION}, and the inodes that it names must lie in the key's tree. */
    TREE,
    /** Each range needs a ticket that the leader has given to the key. */
    TICKET,
    /** Each block ID must be unused in an open grant of the key. */
    GRANT,
    /** EPERM: it tells of other trees or of the servers, or is not for mounts. */
    NEVER
  }

  /** The limit that requests of read-only keys count against. */
  public enum Throttle {
    /** It cannot fill the leader's queues, or is a long poll with a limit of its own. */
    NONE,
    QUERIES,
    MUTATIONS,
    KEEP_ALIVES,
    /** As a query, and at a low rate. */
    FLUSHES
  }

  /** Where a kind is accepted, and how it reaches the process that serves it. */
  public enum Route {
    /** Part of the connection protocol; it has no handler. */
    TRANSPORT,
    /**
     * Over the network, to a server that the sender chooses. One that is starting gives EHOSTDOWN.
     */
    DIRECT,
    /**
     * Over the network, from a client that follows redirects, which a starting server sends too.
     * The handler checks leadership, since only it knows whether that takes a read barrier.
     */
    LEADER,
    /** Only on the Unix socket of the server or mount that serves it. */
    UNIX_SOCKET,
    /** On any server's admin socket, and relayed to the leader under that server's key. */
    ADMIN_TO_LEADER,
    /** The same, but relayed to the server that the request names. */
    ADMIN_TO_SERVER
  }

  private static final int NUMBER_LIMIT = 256;
  private static final @Nullable MessageKind[] BY_NUMBER = index();

  private final int number;
  private final Senders senders;
  private final ReadOnly readOnly;
  private final Scoped scoped;
  private final Throttle throttle;
  private final Route route;

  MessageKind(
      int number,
      Senders senders,
      ReadOnly readOnly,
      Scoped scoped,
      Throttle throttle,
      Route route) {
    this.number = number;
    this.senders = senders;
    this.readOnly = readOnly;
    this.scoped = scoped;
    this.throttle = throttle;
    this.route = route;
  }

  /** The number on the wire. */
  public int number() {
    return number;
  }

  Senders senders() {
    return senders;
  }

  boolean permitsReadOnlyKeys() {
    return readOnly == ReadOnly.ALLOW;
  }

  public Scoped scoped() {
    return scoped;
  }

  public Throttle throttle() {
    return throttle;
  }

  public Route route() {
    return route;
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
