package io.distfs.integration.simulation;

/** What a {@link Step} does. */
enum Action {
  // By a caller on a mount, on shared files: see SharedFiles.
  PUT(Kind.SHARED, 6),
  SYMLINK(Kind.SHARED, 3),
  UNLINK(Kind.SHARED, 5),
  RENAME(Kind.SHARED, 4),
  LOOKUP(Kind.SHARED, 10),
  LIST(Kind.SHARED, 3),
  LINK(Kind.SHARED, 3),
  LOOKUP_LINK(Kind.SHARED, 2),
  MOVE_DIRECTORY(Kind.SHARED, 2),
  CHMOD(Kind.SHARED, 10),
  STAT(Kind.SHARED, 14),
  SET_XATTR(Kind.SHARED, 2),
  GET_XATTR(Kind.SHARED, 3),
  WRITE(Kind.SHARED, 6),
  READ(Kind.SHARED, 8),
  APPEND(Kind.SHARED, 3),
  READ_LOG(Kind.SHARED, 3),
  LOCK(Kind.SHARED, 2),
  FSYNC(Kind.SHARED, 3),

  // By a caller, in a directory of its own: see OwnTree.
  CREATE_FILE(Kind.OWN, 8),
  OVERWRITE_FILE(Kind.OWN, 5),
  APPEND_FILE(Kind.OWN, 3),
  JOURNAL_FILE(Kind.OWN, 2),
  CHURN_FILE(Kind.OWN, 1),
  TRUNCATE_FILE(Kind.OWN, 2),
  ALLOCATE_FILE(Kind.OWN, 2),
  COPY_FILE(Kind.OWN, 2),
  RENAME_FILE(Kind.OWN, 2),
  REMOVE_FILE(Kind.OWN, 3),
  UNNAMED_FILE(Kind.OWN, 1),
  CHECK_FILE(Kind.OWN, 3),
  REMOVE_TREE(Kind.OWN, 1),
  PEEK(Kind.OWN, 4),

  // By a caller, only in the scenarios of RaceMaker: see LargeDirectory and Deliveries.
  LIST_LARGE(Kind.LARGE, 1),
  UNLINK_IN_LARGE(Kind.LARGE, 1),
  STAT_IN_LARGE(Kind.LARGE, 1),
  CHMOD_IN_LARGE(Kind.LARGE, 1),
  DELIVER(Kind.DELIVERY, 1),
  INSPECT_DELIVERY(Kind.DELIVERY, 1),

  // By a caller, through its kernel's page cache; only in the scenarios of PageMaker.
  READ_PAGED(Kind.PAGED, 12),
  SPLICE_PAGED(Kind.PAGED, 3),
  FAULT_PAGED(Kind.PAGED, 3),
  WRITE_PAGED(Kind.PAGED, 8),
  APPEND_PAGED(Kind.PAGED, 3),
  ADD_RECORD_PAGED(Kind.PAGED, 3),
  REFUSE_PAGED(Kind.PAGED, 2),
  TRUNCATE_PAGED(Kind.PAGED, 3),
  ALLOCATE_PAGED(Kind.PAGED, 2),
  PUNCH_PAGED(Kind.PAGED, 1),
  STAT_PAGED(Kind.PAGED, 1),
  SYNC_PAGED(Kind.PAGED, 1),
  LOCK_PAGED(Kind.PAGED, 1),
  EVICT_PAGED(Kind.PAGED, 1),
  CLOSE_PAGED(Kind.PAGED, 1),
  FOLLOW_PAGED(Kind.PAGED, 0),
  ROTATE_PAGED(Kind.PAGED, 0),

  // By a caller, on a shared file; only in the scenarios of PauseMaker.
  LOCKED_WRITE(Kind.LOCKED, 1),

  // By the administrator.
  SNAPSHOT(Kind.ADMIN, 4),
  DELETE_SNAPSHOT(Kind.ADMIN, 2),
  CLONE(Kind.ADMIN, 2),
  RESTORE(Kind.ADMIN, 1),
  EMPTY_TRASH(Kind.ADMIN, 1),
  COMPACT(Kind.ADMIN, 2),
  SCRUB(Kind.ADMIN, 1),
  VERIFY(Kind.ADMIN, 1),
  DRAIN(Kind.ADMIN, 2),
  DRAIN_DISK(Kind.ADMIN, 1),
  JOIN(Kind.ADMIN, 1),

  // Only in the scenarios of StorageMaker: see ClassChanges and MoveFaults.
  SET_CLASS(Kind.STORAGE, 1),
  MIGRATE(Kind.STORAGE, 1),
  TAKE_IMAGE(Kind.STORAGE, 1), // see OldImage
  CRASH_IN_MOVE(Kind.MOVE_FAULT, 1),
  STORE_OUTAGE(Kind.MOVE_FAULT, 1),
  GARBLE_MOVES(Kind.MOVE_FAULT, 1),
  SWEEP_IN_MOVE(Kind.MOVE_FAULT, 1),

  // On a further mount, whose daemon is replaced; only in the scenarios of SuccessionMaker.
  WRITE_HELD(Kind.SUCCESSION, 1),
  SYNC_HELD(Kind.SUCCESSION, 1),
  CLOSE_HELD(Kind.SUCCESSION, 1),
  UNLINK_HELD(Kind.SUCCESSION, 1),
  LOCK_HELD(Kind.SUCCESSION, 1),
  CHANGE_TREE(Kind.SUCCESSION, 1), // see LastingTree
  INSPECT_TREE(Kind.SUCCESSION, 1),
  LEAVE_TREE(Kind.SUCCESSION, 1), // see Absence
  CONTEST_TREE(Kind.SUCCESSION, 1),
  EVICT_TREE(Kind.SUCCESSION, 1),
  ROLL_BACK_DAEMON(Kind.SUCCESSION, 1),
  UPGRADE_DAEMON(Kind.SUCCESSION, 1),
  KILL_DAEMON(Kind.SUCCESSION, 1),

  // On many further clients; only in the scenarios of CrowdMaker.
  HOLD_REMOVED(Kind.CROWD, 1),
  PAUSE_CROWD(Kind.CROWD, 1),
  SLOW_LEADER(Kind.CROWD, 1),

  // On clients with scoped keys; only in the scenarios of TenantMaker.
  WRITE_AT_HOME(Kind.TENANT, 6),
  READ_AT_HOME(Kind.TENANT, 4),
  MOVE_ACROSS(Kind.TENANT, 3),
  LINK_ACROSS(Kind.TENANT, 2),
  WRITE_WHILE_MOVED(Kind.TENANT, 2),
  HOLD_WHILE_MOVED(Kind.TENANT, 2),
  WRITE_AS_MAPPED(Kind.TENANT, 1),
  REPLAY_REQUESTS(Kind.TENANT, 4),
  STEAL_BLOCKS(Kind.TENANT, 3),
  LOOK_AFTER_MOVE(Kind.TENANT, 1),
  EXCEED_RIGHTS(Kind.TENANT, 1),

  // To a server; the actor 0 is whichever leads.
  KILL_SERVER(Kind.SERVER_FAULT, 4),
  CUT_POWER(Kind.SERVER_FAULT, 3),
  STOP_SERVER(Kind.SERVER_FAULT, 2),
  PAUSE_SERVER(Kind.SERVER_FAULT, 3),
  ISOLATE_SERVER(Kind.SERVER_FAULT, 4),
  MUTE_SERVER(Kind.SERVER_FAULT, 2),
  DELAY_SERVER(Kind.SERVER_FAULT, 2),
  RESET_SERVER(Kind.SERVER_FAULT, 3),
  LATE_COPIES(Kind.SERVER_FAULT, 1),
  CHANGE_LEADER(Kind.SERVER_FAULT, 5),
  BLACKOUT(Kind.SERVER_FAULT, 1),
  FILL_DISK(Kind.SERVER_FAULT, 2),
  LOSE_SERVER(Kind.SERVER_FAULT, 2),

  // To the one server whose data may be harmed, so that a good replica is always left.
  ROT_BLOCKS(Kind.DISK_FAULT, 3),
  BREAK_DISK(Kind.DISK_FAULT, 1),
  DAMAGE_METADATA(Kind.DISK_FAULT, 2),
  LOSE_SYSTEM_DISK(Kind.DISK_FAULT, 1),

  // To a mount.
  KILL_MOUNT(Kind.MOUNT_FAULT, 3),
  UNMOUNT(Kind.MOUNT_FAULT, 1),
  PAUSE_MOUNT(Kind.MOUNT_FAULT, 3),
  SUSPEND_MOUNT(Kind.MOUNT_FAULT, 2),
  ISOLATE_MOUNT(Kind.MOUNT_FAULT, 4),
  DEAFEN_MOUNT(Kind.MOUNT_FAULT, 2),
  DELAY_MOUNT(Kind.MOUNT_FAULT, 4),
  RESET_MOUNT(Kind.MOUNT_FAULT, 3),
  LATE_MESSAGES(Kind.MOUNT_FAULT, 4),
  ABANDON_MOUNT(Kind.MOUNT_FAULT, 1);

  final Kind kind;

  /** How often it is drawn, among those of its kind. */
  final int weight;

  enum Kind {
    SHARED,
    OWN,
    LARGE,
    DELIVERY,
    PAGED,
    LOCKED,
    ADMIN,
    STORAGE,
    SUCCESSION,
    CROWD,
    TENANT,
    MOVE_FAULT,
    SERVER_FAULT,
    DISK_FAULT,
    MOUNT_FAULT;

    boolean isCall() {
      return this == SHARED
          || this == OWN
          || this == LARGE
          || this == DELIVERY
          || this == PAGED
          || this == LOCKED;
    }

    boolean isFault() {
      return !isCall() && !isCommand() && this != SUCCESSION && this != CROWD && this != TENANT;
    }

    boolean isCommand() {
      return this == ADMIN || this == STORAGE;
    }
  }

  Action(Kind kind, int weight) {
    this.kind = kind;
    this.weight = weight;
  }
}
