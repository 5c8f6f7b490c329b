package io.distfs.rules.apply;

import io.distfs.rules.query.QuotaIndex;
import io.distfs.rules.query.SnapshotReader;
import io.distfs.rules.row.Ancestors;
import io.distfs.rules.row.AuditRow;
import io.distfs.rules.row.ClusterMapCodec;
import io.distfs.rules.row.Containment;
import io.distfs.rules.row.CorruptStateException;
import io.distfs.rules.row.Counters;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.InodeCodec;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.ScopeState;
import io.distfs.rules.row.SessionState;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.UsageCount;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SnapshotIds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One log entry on its way into the state: the pending changes, the time of the entry, and what the
 * command at work has loaded. Confined to one thread.
 *
 * <p>Each inode has one working copy per command, so that rules which meet it twice (both parents
 * of a rename) see one truth; the copies are written back when the command succeeds.
 */
public final class Transition {
  private final MetaTransaction transaction;
  private final Ancestors ancestors = new Ancestors();
  private final Records records;
  private final UsageLedger usage;
  private final QuotaRule quotas;
  private final DepthRule depths;
  private final Containment containment;
  private final Timestamp now;
  private ClusterMap cluster;
  private final int level;
  private final Map<InodeId, Inode> inodes = new HashMap<>();
  private final List<Inode> dirty = new ArrayList<>();
  private final List<InodeId> unleasable = new ArrayList<>();
  private final Map<InodeId, Long> churn = new HashMap<>();
  private final List<DataEvent> events = new ArrayList<>();
  private final List<AuditRow> audited = new ArrayList<>();
  private Counters counters;
  private Counters countersBefore;
  private @Nullable SessionState session;
  private long freedBytes;
  private long historyBytes;
  private int cuts;
  private int cutsBefore;
  private boolean repetition;
  private boolean promised;
  private boolean acknowledged;
  private @Nullable Timestamp madeAt;
  private @Nullable Set<InodeId> written;
  private @Nullable TrashGuard trashGuard;
  private @Nullable PrimaryLinks primaries;
  private ScopeGuard scope = ScopeGuard.NONE;

  /** What one entry has found out for the next. Exact, so they never affect the state. */
  public static final class Caches {
    private final QuotaIndex quotas = new QuotaIndex();
    private final DepthRule depths = new DepthRule();
  }

  public Transition(
      MetaTransaction transaction,
      Timestamp now,
      ClusterMap cluster,
      Containment containment,
      Caches caches) {
    this.depths = caches.depths;
    this.containment = containment;
    this.transaction = transaction;
    this.records = new Records(transaction, ancestors);
    this.usage = new UsageLedger(transaction, caches.quotas);
    this.quotas = new QuotaRule(records, caches.quotas);
    this.now = now;
    this.cluster = cluster;
    this.level = records.level();
    this.counters = records.counters();
    this.countersBefore = counters;
  }

  public MetaTransaction transaction() {
    return transaction;
  }

  UsageLedger usage() {
    return usage;
  }

  QuotaRule quotas() {
    return quotas;
  }

  DepthRule depths() {
    return depths;
  }

  /** That of the command at work. */
  TrashGuard trashGuard() {
    if (trashGuard == null) {
      trashGuard = new TrashGuard(this);
    }
    return trashGuard;
  }

  /** That of the command at work. */
  ScopeGuard scope() {
    return scope;
  }

  void setScope(ScopeGuard guard) {
    scope = guard;
  }

  /** Those of the command at work. */
  PrimaryLinks primaries() {
    if (primaries == null) {
      primaries = new PrimaryLinks(this);
    }
    return primaries;
  }

  /** Between commands: passes usage up, and starts or ends grace periods. */
  void settleUsage() {
    usage.settle();
    usage.timeGrace(now.seconds());
  }

  /** Null as long as usage is not kept. */
  @Nullable UsageCount usageCount() {
    return level < Level.DATA_SERVICES ? null : UsageCount.read(transaction);
  }

  Records records() {
    return records;
  }

  /** As {@link #records}, where inodes in snapshots can be read too. */
  Records withSnapshots() {
    return new Records(new SnapshotReader(transaction, containment), ancestors);
  }

  /** The snapshots as of before this entry. */
  Containment containment() {
    return containment;
  }

  void countHistory(int bytes) {
    historyBytes += bytes;
  }

  /** Bytes that the command at work has copied to the history. */
  long historyBytes() {
    return historyBytes;
  }

  /** Every command's "now": the entry's time, or that of a change that was made before it. */
  Timestamp now() {
    return madeAt == null ? now : madeAt;
  }

  /** The command at work was made then, if the clock that says so is about right. */
  void at(Timestamp time) {
    boolean right = Math.abs(time.seconds() - now.seconds()) <= Limits.CLOCK_SECONDS_OFF_MAX;
    madeAt = right ? time : null;
  }

  /** The caller of the command at work was told that it is done. */
  void promise() {
    promised = true;
  }

  /** Whether the command at work passes limits that its sender could not know of. */
  boolean isPromised() {
    return promised;
  }

  /** The current change has returned to its caller, though no write lease covers it. */
  void noteAcknowledged() {
    acknowledged = true;
  }

  boolean isAcknowledged() {
    return promised || acknowledged;
  }

  /** From now on it is noted which inodes are changed, until {@link #takeWritten}. */
  void noteWritten() {
    written = new LinkedHashSet<>();
  }

  /** The session may go on changing this inode, if that is being noted. */
  void countAsWritten(InodeId inode) {
    if (written != null) {
      written.add(inode);
      scope.written(inode);
    }
  }

  /** The command at work leaves its session no write lease on this inode. */
  void withholdLease(Inode inode) {
    unleasable.add(inode.id);
  }

  /** Those that were changed since, in order. */
  Set<InodeId> takeWritten() {
    Set<InodeId> taken = written == null ? Set.of() : written;
    written = null;
    return taken;
  }

  /** By which rules this entry is judged: those from before it, also where it raises the level. */
  int level() {
    return level;
  }

  ClusterMap cluster() {
    return cluster;
  }

  /** From now on; the last thing a command does, since it is not undone. */
  void changeCluster(ClusterMap next) {
    transaction.put(Table.META, Keys.META_CLUSTER, ClusterMapCodec.encode(next, level));
    cluster = next;
  }

  /** Whether there is such a server, or was: who wrote to it may not have heard that it is gone. */
  boolean isKnown(ServerId server) {
    return cluster.server(server) != null
        || (level >= Level.MEMBERS && records.members().knows(server));
  }

  /** The counters, to be changed in place. */
  Counters counters() {
    return counters;
  }

  /** A block of that length has lost its last reference. */
  void freed(int bytes) {
    freedBytes += bytes;
  }

  /** Bytes of the blocks that lost their last reference by the command at work. */
  long freedBytes() {
    return freedBytes;
  }

  /** Adds to {@link Namespace#churn}. Only a hint, so it is not undone with a refused command. */
  void noteChurn(InodeId inode, long deadBytes) {
    churn.merge(inode, deadBytes, Long::sum);
  }

  Map<InodeId, Long> churn() {
    return churn;
  }

  /** {@link Namespace#events}, to be added to. */
  List<DataEvent> events() {
    return events;
  }

  /** {@link Namespace#audited}, to be added to. */
  List<AuditRow> audited() {
    return audited;
  }

  /**
   * Whether the command may delete one more piece of a file. Below level 17 one too many is E2BIG.
   */
  boolean countCut() {
    if (level < Level.SAFE_DEFAULTS) {
      Refusal.when(++cuts > Limits.CUTS_PER_COMMAND_MAX, Errno.E2BIG);
      return true;
    }
    int room = Limits.CUTS_PER_ENTRY_MAX - cutsBefore;
    boolean fits = cuts < Math.clamp(room, Limits.CUTS_ALWAYS, Limits.CUTS_PER_COMMAND_MAX);
    cuts += fits ? 1 : 0;
    return fits;
  }

  /** E2BIG if the command at work has cut much, and others of its entry already enough. */
  void requireRoomInEntry() {
    boolean much = cuts > Limits.CUTS_ALWAYS;
    Refusal.when(much && cutsBefore + cuts > Limits.CUTS_PER_ENTRY_MAX, Errno.E2BIG);
  }

  /** The session whose command is at work. */
  SessionState session() {
    SessionState current = session;
    if (current == null) {
      throw new IllegalStateException("no session in a command of the system");
    }
    return current;
  }

  /** False for a command of the system. */
  boolean hasSession() {
    return session != null;
  }

  void setSession(@Nullable SessionState state) {
    session = state;
  }

  /** A command begins: what came before stays. */
  public void begin() {
    transaction.mark();
    countersBefore = counters.copy();
    freedBytes = 0;
    historyBytes = 0;
    cuts = 0;
    repetition = false;
    promised = false;
    acknowledged = false;
    madeAt = null;
  }

  /** The command at work was decided before, and changes nothing now. */
  void repeat() {
    repetition = true;
  }

  boolean isRepetition() {
    return repetition;
  }

  /** The command succeeded: its inodes are written back, whatever quotas say. */
  public void commit() {
    commit(() -> true);
  }

  /** As {@link #commit()}, but EDQUOT unless the command is exempt from quotas. */
  void commit(BooleanSupplier isExempt) {
    // The leader grants write leases only on what is noted as written. A flush has them already.
    Set<InodeId> withheld = account(isExempt);
    unleasable.addAll(scope.unleasable(dirty));
    quotas.recall(unleasable);
    cutsBefore += cuts;
    for (Inode inode : dirty) {
      if (promised || !(withheld.contains(inode.id) || unleasable.contains(inode.id))) {
        countAsWritten(inode.id);
      }
      noteMove(inode);
      ancestors.invalidate(inode.id);
      byte[] key = Keys.of(inode.id);
      if (inode.inPlace) {
        transaction.putInPlace(
            Table.INODE, key, transaction.birth(Table.INODE, key), InodeCodec.encode(inode));
      } else {
        transaction.put(Table.INODE, key, InodeCodec.encode(inode));
      }
    }
    forget();
  }

  private void noteMove(Inode inode) {
    boolean hasMoved =
        inode.nlink > 0 && inode.formerParent >= 0 && inode.formerParent != inode.parent;
    if (hasMoved && level >= Level.SCALE && (inode.isDirectory() || inode.allocatedBytes > 0)) {
      events.add(new DataEvent.Moved(inode.id, inode.formerParent));
      if (inode.isDirectory()) {
        ScopeState.countMove(transaction);
        depths.directoryMoved();
      }
    }
  }

  /** Checks and books what the command adds. Returns the inodes that must not be leased. */
  private Set<InodeId> account(BooleanSupplier isExempt) {
    if (dirty.isEmpty()) {
      return Set.of();
    }
    UsageCount count = usageCount();
    if (count == null && !trashGuard().isActive()) {
      return Set.of();
    }
    List<InodeChange> changes =
        dirty.stream().map(inode -> new InodeChange(records.inode(inode.id), inode)).toList();
    Set<InodeId> withheld = trashGuard().admit(changes, isExempt);
    if (count != null) {
      withheld.addAll(quotas.admit(this, changes, isExempt));
      changes.forEach(change -> usage.record(change, count));
    }
    return withheld;
  }

  /** The inodes whose leases the command at work affects so far. */
  List<InodeId> changed() {
    return dirty.stream().filter(inode -> !inode.inPlace).map(inode -> inode.id).toList();
  }

  /** The command was refused: nothing of it stays. */
  public void undo() {
    transaction.undo();
    ancestors.clear();
    counters = countersBefore;
    quotas.undone();
    forget();
  }

  @Nullable Inode find(InodeId id) {
    Inode inode = inodes.get(id);
    if (inode == null) {
      inode = records.inode(id);
      if (inode != null) {
        inode.formerParent = inode.nlink == 0 ? 0 : inode.parent;
        inodes.put(id, inode);
      }
    }
    return inode;
  }

  /** As {@link #find}, only to be read: for a climb to the root. */
  @Nullable Inode peek(InodeId id) {
    Inode inode = inodes.get(id);
    return inode != null ? inode : records.ancestor(id);
  }

  /** An inode a command names: ESTALE if there is none, EROFS in a snapshot. */
  Inode named(InodeId id) {
    Inode inode = find(id);
    if (inode == null) {
      throw new Refusal(isInSnapshot(id) ? Errno.EROFS : Errno.ESTALE);
    }
    return inode;
  }

  /** Whether an id is that of a read-only inode in or above a snapshot. */
  boolean isInSnapshot(InodeId id) {
    return level >= Level.DATA_SERVICES && SnapshotIds.isVirtual(id);
  }

  /** An inode that a command only reads, which may lie in a snapshot: ESTALE. */
  Inode source(InodeId id) {
    return isInSnapshot(id) ? withSnapshots().require(id) : named(id);
  }

  /** A directory a command names: ESTALE, ENOTDIR. */
  Inode directory(InodeId id) {
    Inode inode = named(id);
    Refusal.when(!inode.isDirectory(), Errno.ENOTDIR);
    return inode;
  }

  /** An inode that a stored record names: it must be there. */
  Inode linked(InodeId id) {
    Inode inode = find(id);
    if (inode == null) {
      throw new CorruptStateException("a record names inode " + id + ", which does not exist");
    }
    return inode;
  }

  /** A new inode, to be written. */
  void add(Inode inode) {
    inodes.put(inode.id, inode);
    counters.inodes++;
    containment.created(inode.id);
    touch(inode);
  }

  /** Deletes an inode whose rows in all other tables are gone. */
  void remove(Inode inode) {
    inodes.remove(inode.id);
    dirty.remove(inode);
    ancestors.invalidate(inode.id);
    counters.inodes--;
    transaction.delete(Table.INODE, Keys.of(inode.id));
  }

  /** The command changes this inode: it counts a version and will be written. */
  void touch(Inode inode) {
    inode.inPlace = false;
    if (!inode.dirty) {
      inode.dirty = true;
      inode.version++;
      dirty.add(inode);
    }
  }

  /**
   * The inode will be written with a new atime or primary entry. That counts no version, as with
   * Linux's i_version, and leaves no history.
   */
  void changeInPlace(Inode inode) {
    if (!inode.dirty) {
      inode.dirty = true;
      inode.inPlace = true;
      dirty.add(inode);
    }
  }

  private void forget() {
    inodes.clear();
    dirty.clear();
    unleasable.clear();
    trashGuard = null;
    primaries = null;
  }
}
