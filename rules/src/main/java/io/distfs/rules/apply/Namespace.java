package io.distfs.rules.apply;

import io.distfs.rules.query.NamespaceReader;
import io.distfs.rules.query.ReachCache;
import io.distfs.rules.row.Applied;
import io.distfs.rules.row.AuditRow;
import io.distfs.rules.row.Containment;
import io.distfs.rules.row.HotRecords;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.ServerStates;
import io.distfs.rules.row.Table;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Outcome;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The filesystem as a deterministic state machine over a store: the same entries in the same order
 * give the same bytes on every server. Confined to the thread that applies the log; readers use
 * {@link NamespaceReader} on a snapshot of the store.
 *
 * <p>Holds the store, the cluster map and a cache of records; make a new one when a snapshot
 * replaced the state.
 */
public final class Namespace {
  /**
   * Clocks of servers differ, and are set: where the last entry's time is ahead by no more than
   * this, time waits for the leader's clock. Further ahead is the time of a clock that was wrong,
   * and waiting for it could take years.
   */
  private static final int AHEAD_SECONDS_MAX = 10;

  private final MetaStore store;
  private final HotRecords hot;
  private final MetaReader rows;
  private final Transition.Caches caches = new Transition.Caches();
  private final ReachCache reach = new ReachCache();
  private QuotaRecalls quotaRecalls = QuotaRecalls.NONE;
  private Containment containment;
  private volatile ClusterMap cluster;
  private volatile ServerStates serverStates;
  private BitSet repetitions = new BitSet();
  private Map<InodeId, Long> churn = Map.of();
  private List<DataEvent> events = List.of();
  private List<AuditRow> audited = List.of();
  private volatile int level;

  /**
   * The machine over a formatted store.
   *
   * @throws CorruptStateException if the store is not formatted, or by other software
   */
  public Namespace(MetaStore store) {
    this(store, UnaryOperator.identity());
  }

  /** The same, with an observer of all that the rules read, whether it is cached or not. */
  Namespace(MetaStore store, UnaryOperator<MetaReader> observer) {
    Records records = new Records(store);
    this.level = records.level();
    this.store = store;
    this.hot = new HotRecords(store);
    this.rows = observer.apply(hot);
    this.containment = new Containment(rows);
    this.cluster = records.clusterMap();
    this.serverStates = ServerStates.read(store);
  }

  /** Index of the last entry in the state, 0 after {@link Genesis}. */
  public long appliedIndex() {
    return new Records(store).applied().index();
  }

  /** Time of the last entry. */
  public Timestamp lastTime() {
    return new Records(store).applied().time();
  }

  /** The level of the rules for the next entry. */
  public int level() {
    return level;
  }

  /** The cluster map in the state. */
  public ClusterMap clusterMap() {
    return cluster;
  }

  /** Which servers are out, draining or leaving; at least as recent as a map read before. */
  public ServerStates serverStates() {
    return serverStates;
  }

  /** Number of the first inode without a name that nobody holds open, or 0 if there is none. */
  public long firstFreeOrphan() {
    return hot.firstFreeOrphan();
  }

  /**
   * Applies one log entry: all of its commands in order, as one atomic write that also holds the
   * index.
   *
   * @param index of the entry, above {@link #appliedIndex}
   * @param time by its leader's clock; one that is not later than the last entry's counts as 1 ns
   *     after that, so that time runs back only from where a wrong clock had set it
   * @return an outcome for each command, in order
   * @throws IllegalStateException if a broken invariant shows: the node must stop
   */
  public List<Outcome> apply(long index, Timestamp time, List<Command> commands) {
    MetaTransaction transaction = new MetaTransaction(rows);
    Applied before = new Records(hot).applied();
    if (index <= before.index()) {
      throw new IllegalStateException(
          "entry " + index + " comes again: the state is at " + before.index());
    }
    Timestamp now = timeAfter(before.time(), time);
    containment = containment.refreshed();
    Transition transition = new Transition(transaction, now, cluster, containment, caches);
    // Births are needed until the last purge: without them, former and new entries could form
    // cycles.
    if (containment.counters().stored() > 0) {
      transaction.keepHistory(new History(transition));
    }
    List<Outcome> outcomes = new ArrayList<>(commands.size());
    BitSet repeated = new BitSet();
    for (Command command : commands) {
      outcomes.add(Pipeline.run(transition, command, reach));
      repeated.set(outcomes.size() - 1, transition.isRepetition());
      transition.settleUsage();
    }
    transaction.mark();
    if (transition.records().level() >= Level.SCALE) { // also in the entry that raises it
      ReferenceRule.endEntry(transition);
      RowEvents.collect(transaction, transition.events());
    }
    transaction.put(Table.META, Keys.META_COUNTERS, transition.counters().encode());
    Reservations.writeCounter(transaction, transition.counters());
    transaction.put(Table.META, Keys.META_APPLIED, new Applied(index, now).encode());
    List<MetaStore.Change> changes = transaction.changes();
    store.write(changes);
    hot.written(changes);
    level = new Records(hot).level();
    if (transition.cluster().epoch() != cluster.epoch()) {
      serverStates = ServerStates.read(store);
    }
    cluster = transition.cluster();
    repetitions = repeated;
    quotaRecalls = transition.quotas().recalls();
    churn = transition.churn();
    events = transition.events();
    audited = transition.audited();
    return outcomes;
  }

  /** Which commands of the last entry had their outcomes from before, by their place in it. */
  public BitSet repetitions() {
    return repetitions;
  }

  /**
   * The files that the last entry fragmented or partly overwrote, each with the bytes that it left
   * unreferenced in blocks that live on. A hint for compaction, not part of the state.
   */
  public Map<InodeId, Long> churn() {
    return churn;
  }

  /** Those of the last entry. */
  public List<DataEvent> events() {
    return events;
  }

  /** The rows that the last entry added to the audit log. */
  public List<AuditRow> audited() {
    return audited;
  }

  /** The write leases to recall after the last entry. */
  public QuotaRecalls quotaRecalls() {
    return quotaRecalls;
  }

  private static Timestamp timeAfter(Timestamp last, Timestamp clock) {
    Timestamp earliest = last.plusOneNano();
    boolean wasWrong = last.seconds() - clock.seconds() > AHEAD_SECONDS_MAX;
    return wasWrong || clock.compareTo(earliest) > 0 ? clock : earliest;
  }
}
