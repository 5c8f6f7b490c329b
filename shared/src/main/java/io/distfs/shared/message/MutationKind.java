package io.distfs.shared.message;

import static io.distfs.shared.message.MutationKind.Batching.ALONE;
import static io.distfs.shared.message.MutationKind.Batching.BATCHABLE;
import static io.distfs.shared.message.MutationKind.OnEagain.REPORT;
import static io.distfs.shared.message.MutationKind.OnEagain.RETRY;
import static io.distfs.shared.message.MutationKind.Order.ORDERED;
import static io.distfs.shared.message.MutationKind.Order.OVERTAKES;
import static io.distfs.shared.message.MutationKind.ReadOnlyAccess.ALLOW;
import static io.distfs.shared.message.MutationKind.ReadOnlyAccess.DENY;
import static io.distfs.shared.message.MutationKind.ReadOnlyAccess.IGNORE;
import static io.distfs.shared.message.MutationKind.Sender.ANYONE;
import static io.distfs.shared.message.MutationKind.Sender.LEADER;
import static io.distfs.shared.message.MutationKind.Sender.LEADER_FOR_SESSION;
import static io.distfs.shared.message.MutationKind.Sender.SESSION;
import static io.distfs.shared.message.MutationKind.Sender.SESSION_OR_LEADER;

/**
 * The properties of a mutation that do not depend on the inodes it names; see {@link Footprint}.
 * Never stored or sent. The state machine reads level, sender and batching, so those of a released
 * command must not change.
 */
public enum MutationKind {
  CREATE(FeatureLevel.FIRST, SESSION, BATCHABLE, ORDERED, RETRY, DENY, "creation"),
  REMOVE(FeatureLevel.FIRST, SESSION, BATCHABLE, ORDERED, RETRY, DENY, "removal"),
  RENAME(FeatureLevel.FIRST, SESSION, BATCHABLE, ORDERED, RETRY, DENY, "renaming"),
  SET_ATTRIBUTES(FeatureLevel.FIRST, SESSION, BATCHABLE, ORDERED, RETRY, DENY, "attributes"),
  WRITE(FeatureLevel.FIRST, SESSION, BATCHABLE, ORDERED, RETRY, DENY, "content"),
  CREATE_UNNAMED(FeatureLevel.FIRST, SESSION, ALONE, ORDERED, RETRY, DENY, "creation"),
  WHITEOUT(FeatureLevel.FIRST, SESSION, ALONE, ORDERED, RETRY, DENY, "renaming"),
  SET_PROPERTY(FeatureLevel.FIRST, SESSION, ALONE, ORDERED, RETRY, DENY, "attributes"),
  EDIT_RANGE(FeatureLevel.FIRST, SESSION, ALONE, ORDERED, RETRY, DENY, "content"),
  RELOCATE(FeatureLevel.FIRST, SESSION, ALONE, ORDERED, REPORT, DENY, "relocation"),
  ALLOCATE(FeatureLevel.FIRST, SESSION, ALONE, ORDERED, REPORT, DENY, "allocation"),
  COPY(FeatureLevel.DATA_SERVICES, SESSION, ALONE, ORDERED, RETRY, DENY, "copy"),
  SETTINGS(FeatureLevel.DATA_SERVICES, SESSION, ALONE, ORDERED, RETRY, DENY, "settings"),
  LOCK(FeatureLevel.FIRST, SESSION, ALONE, ORDERED, REPORT, DENY, "lock"),
  DELEGATION(FeatureLevel.LOCK_DELEGATION, SESSION, ALONE, ORDERED, REPORT, DENY, "lock"),
  REVOCATION(FeatureLevel.LOCK_DELEGATION, LEADER, ALONE, ORDERED, REPORT, DENY, "lock"),
  SURRENDER(FeatureLevel.LOCK_DELEGATION, ANYONE, ALONE, ORDERED, REPORT, DENY, "lock"),
  OPEN_SESSION(FeatureLevel.FIRST, ANYONE, ALONE, ORDERED, RETRY, ALLOW, "session"),
  UPDATE_SESSION(FeatureLevel.FIRST, SESSION, ALONE, ORDERED, RETRY, ALLOW, "session"),
  GRANT_INODES(FeatureLevel.FIRST, SESSION, ALONE, ORDERED, RETRY, IGNORE, "session"),
  GRANT_BLOCKS(FeatureLevel.FIRST, SESSION, ALONE, ORDERED, RETRY, DENY, "session"),
  REPORT_HELD(FeatureLevel.FIRST, SESSION, ALONE, OVERTAKES, RETRY, ALLOW, "open files"),
  REFUSAL(FeatureLevel.FIRST, LEADER_FOR_SESSION, ALONE, ORDERED, RETRY, DENY, "refusal"),
  CLAIM(FeatureLevel.LEASES, SESSION, BATCHABLE, OVERTAKES, RETRY, DENY, "claim"),
  /** A synchronous mutation that asks for write leases on what it changes. */
  LEASING(FeatureLevel.LEASES, SESSION, ALONE, ORDERED, RETRY, DENY, "change"),
  /** A batch of mutations that were written behind, and so are acknowledged already. */
  FLUSH(FeatureLevel.LEASES, SESSION, ALONE, ORDERED, RETRY, DENY, "batch"),
  REDO(FeatureLevel.SAFE_DEFAULTS, SESSION, ALONE, ORDERED, RETRY, DENY, "batch"),
  ADOPT_SESSION(FeatureLevel.SAFE_DEFAULTS, SESSION, ALONE, ORDERED, RETRY, DENY, "session"),
  EVICTION(FeatureLevel.SAFE_DEFAULTS, LEADER, ALONE, ORDERED, RETRY, DENY, "eviction"),
  MAINTENANCE(FeatureLevel.FIRST, LEADER, ALONE, ORDERED, RETRY, DENY, "maintenance"),
  SNAPSHOT(FeatureLevel.DATA_SERVICES, SESSION_OR_LEADER, ALONE, ORDERED, RETRY, DENY, "snapshot"),
  COUNT_USAGE(FeatureLevel.DATA_SERVICES, SESSION_OR_LEADER, ALONE, ORDERED, RETRY, DENY, "usage"),
  SNAPSHOT_UPKEEP(
      FeatureLevel.DATA_SERVICES, LEADER, ALONE, ORDERED, RETRY, DENY, "snapshot upkeep"),
  PLACE_BLOCKS(FeatureLevel.PLACE_BLOCKS, LEADER, ALONE, ORDERED, RETRY, DENY, "replica placement"),
  HEALING(FeatureLevel.SELF_HEALING, LEADER, ALONE, ORDERED, RETRY, DENY, "healing"),
  MOVE_UPLOADS(FeatureLevel.SCALE, LEADER, ALONE, ORDERED, RETRY, DENY, "healing"),
  REPACK(FeatureLevel.SELF_HEALING, LEADER, ALONE, ORDERED, RETRY, DENY, "compaction"),
  PACK(FeatureLevel.RESILIENCE, LEADER, ALONE, ORDERED, RETRY, DENY, "packing"),
  STORAGE(FeatureLevel.RESILIENCE, LEADER, ALONE, ORDERED, RETRY, DENY, "storage classes"),
  WALK(FeatureLevel.SCALE, LEADER, ALONE, ORDERED, RETRY, DENY, "background scan"),
  TRASH(FeatureLevel.DATA_SERVICES, LEADER, ALONE, ORDERED, RETRY, DENY, "trash"),
  EMPTY_TRASH(FeatureLevel.DATA_SERVICES, SESSION, ALONE, ORDERED, RETRY, DENY, "trash"),
  TRASH_ARRIVAL(FeatureLevel.RESILIENCE, LEADER, ALONE, ORDERED, RETRY, DENY, "trash"),
  EMPTY_TRASH_PART(FeatureLevel.RESILIENCE, SESSION, ALONE, ORDERED, RETRY, DENY, "trash"),
  RESUME_SESSION(FeatureLevel.RESILIENCE, SESSION, ALONE, ORDERED, RETRY, ALLOW, "session"),
  QUOTA_CREDIT(FeatureLevel.SAFE_DEFAULTS, SESSION, ALONE, OVERTAKES, RETRY, DENY, "session"),
  SESSION_MODE(FeatureLevel.RESILIENCE, SESSION, ALONE, OVERTAKES, RETRY, DENY, "session"),
  ADMISSION(FeatureLevel.MEMBERS, LEADER, ALONE, ORDERED, RETRY, DENY, "admission"),
  DEDUP(FeatureLevel.DATA_SERVICES, LEADER, ALONE, ORDERED, RETRY, DENY, "deduplication"),
  ACCESS(FeatureLevel.KEYS, LEADER, ALONE, ORDERED, RETRY, DENY, "keys"),
  SPONSOR_KEY(FeatureLevel.SPONSORED_KEYS, LEADER, ALONE, ORDERED, RETRY, DENY, "keys"),
  READ_ONLY_TOKEN(
      FeatureLevel.READ_ONLY_KEYS, LEADER, ALONE, ORDERED, RETRY, DENY, "read-only keys"),
  READ_ONLY_REFUSAL(
      FeatureLevel.READ_ONLY_KEYS, LEADER_FOR_SESSION, ALONE, ORDERED, RETRY, DENY, "refusal"),
  DENIAL(FeatureLevel.SCALE, LEADER_FOR_SESSION, BATCHABLE, ORDERED, RETRY, DENY, "refusal"),
  SCOPED_TOKEN(FeatureLevel.SCALE, LEADER, ALONE, ORDERED, RETRY, DENY, "scoped keys"),
  BIND_SESSION(FeatureLevel.READ_ONLY_KEYS, LEADER, ALONE, ORDERED, RETRY, DENY, "session"),
  MEMBERSHIP(FeatureLevel.JOINING, LEADER, ALONE, ORDERED, RETRY, DENY, "membership"),
  ORPHAN_FLOOR(FeatureLevel.SCALE, LEADER, ALONE, ORDERED, RETRY, DENY, "open files"),
  LATE_DELIVERY(FeatureLevel.SCALE, LEADER, ALONE, ORDERED, RETRY, DENY, "leases"),
  EXPIRE_LEASES(FeatureLevel.SCALE, LEADER, ALONE, ORDERED, RETRY, DENY, "leases"),
  TAKE_LEASES(FeatureLevel.LEASES, LEADER, ALONE, ORDERED, RETRY, DENY, "leases"),
  MARK_STALE(FeatureLevel.STALE_SESSIONS, LEADER, ALONE, ORDERED, RETRY, DENY, "leases");

  /** The permitted sender. */
  public enum Sender {
    /** A client, within its session. */
    SESSION,
    /** A client that has no session yet, or whose session is fenced. */
    ANYONE,
    /** The leader, under the system session. */
    LEADER,
    /** Either of {@link #SESSION} and {@link #LEADER}. */
    SESSION_OR_LEADER,
    /** The leader, in place of a client's command and under that client's session. */
    LEADER_FOR_SESSION
  }

  /** What the leader does with the mutation when a read-only key sends it. */
  public enum ReadOnlyAccess {
    /** Logs it. Only for mutations that change nothing but the sender's session and locks. */
    ALLOW,
    /** Logs a no-op and reports success, because clients retry the mutation until it succeeds. */
    IGNORE,
    /** Logs {@link Mutation.ReadOnly} or {@link Mutation.Denied}, which fail with EROFS. */
    DENY
  }

  enum Batching {
    BATCHABLE,
    ALONE
  }

  enum Order {
    ORDERED,
    OVERTAKES
  }

  enum OnEagain {
    RETRY,
    REPORT
  }

  private final int level;
  private final Sender sender;
  private final Batching batching;
  private final Order order;
  private final OnEagain onEagain;
  private final ReadOnlyAccess readOnlyAccess;
  private final String label;

  MutationKind(
      int level,
      Sender sender,
      Batching batching,
      Order order,
      OnEagain onEagain,
      ReadOnlyAccess readOnlyAccess,
      String label) {
    this.level = level;
    this.sender = sender;
    this.batching = batching;
    this.order = order;
    this.onEagain = onEagain;
    this.readOnlyAccess = readOnlyAccess;
    this.label = label;
  }

  /** The lowest {@link FeatureLevel} at which the mutation may be in the log. */
  public int level() {
    return level;
  }

  /** The leader and the state machine refuse the mutation from any other sender. */
  public Sender sender() {
    return sender;
  }

  /** Whether it may be a part of {@link Mutation.Together}. */
  public boolean isBatchable() {
    return batching == BATCHABLE;
  }

  /** Whether the client must send its write-behind queue first. */
  public boolean isOrdered() {
    return order == ORDERED;
  }

  /** Whether EAGAIN can only mean a lease conflict, and is never a result for the caller. */
  public boolean isRetriedOnEagain() {
    return onEagain == RETRY;
  }

  /**
   * What a read-only key may do with the mutation. The leader makes two exceptions to {@code DENY}:
   * it allows a {@link Mutation.SetLock} that is not exclusive, and ignores {@link
   * Mutation.NoteReads}.
   */
  public ReadOnlyAccess readOnlyAccess() {
    return readOnlyAccess;
  }

  /** A noun for messages, as in "removal of /a/b not saved". */
  public String label() {
    return label;
  }
}
