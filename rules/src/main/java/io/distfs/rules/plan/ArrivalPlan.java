package io.distfs.rules.plan;

import io.distfs.rules.apply.Transition;
import io.distfs.rules.apply.TrashArrival;
import io.distfs.rules.row.Containment;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.OrphanRecord;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TrashRecord;
import io.distfs.rules.row.TrashTable;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.TrashChange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Collects the steps of one {@link TrashChange.Arrive} by trying them. Not thread-safe. */
final class ArrivalPlan {
  /** One more step changes up to three inodes and two names for each level of a path. */
  private static final int CHANGED_ENOUGH = TrashChange.CHANGED_MAX - 3 * TrashTable.DEPTH_MAX - 8;

  /**
   * Keeps a command of deep removals short. Those at usual depths fill one before they reach it.
   */
  private static final int LEVELS_ENOUGH = 4096;

  private final MetaReader reader;
  private final Predicate<List<InodeId>> isBlocked;
  private final Transition scratch;
  private final TrashArrival arrival;
  private final List<TrashChange.Step> steps = new ArrayList<>();
  private final Set<InodeId> inodes = new LinkedHashSet<>();
  private final Set<Footprint.Entry> names = new LinkedHashSet<>();

  ArrivalPlan(MetaReader reader, Predicate<List<InodeId>> isBlocked) {
    Records records = new Records(reader);
    this.reader = reader;
    this.isBlocked = isBlocked;
    this.scratch =
        new Transition(
            new MetaTransaction(reader),
            records.applied().time(),
            records.clusterMap(),
            new Containment(reader),
            new Transition.Caches());
    this.arrival = new TrashArrival(scratch);
  }

  boolean isFull() {
    return steps.size() == TrashChange.ITEMS_MAX
        || Math.max(inodes.size(), names.size()) > CHANGED_ENOUGH
        || (!steps.isEmpty() && arrival.levels() > LEVELS_ENOUGH)
        || arrival.isFull();
  }

  /** Offers the hard links that are pending by themselves. */
  void offerLastLinks() {
    try (MetaReader.Cursor rows =
        reader.scan(
            Table.TRASH,
            Keys.tagged(TrashTable.LAST_LINK_TAG, 0),
            Keys.tagged(TrashTable.LAST_LINK_TAG + 1, 0))) {
      while (!isFull() && rows.next()) {
        offer(TrashTable.step(TrashChange.Step.Kind.LAST_LINK, rows.key()));
      }
    }
  }

  /**
   * Takes what it can of a pending orphan. What a directory's run has left goes first, even while
   * the directory is open somewhere.
   *
   * @return where the next plan goes on with this orphan; null if it is done with
   */
  TrashChange.@Nullable Step offer(
      OrphanRecord orphan, TrashRecord record, TrashChange.@Nullable Step from) {
    if (new Records(reader).require(orphan.inode()).isDirectory()) {
      TrashChange.Step rest = offerRun(orphan.inode(), record.origin().contentRun(), from);
      if (rest != null) {
        return rest;
      }
    }
    var enter = new TrashChange.Step(TrashChange.Step.Kind.ENTER, orphan.inode(), 0, 0);
    if (isFull()) {
      return enter;
    }
    if (orphan.holders() == 1 && !isBlocked.test(List.of(orphan.inode()))) {
      offer(enter);
    }
    return null;
  }

  /** Returns the first step that did not fit, or null. */
  private TrashChange.@Nullable Step offerRun(
      InodeId directory, long run, TrashChange.@Nullable Step from) {
    boolean isReached = from == null;
    for (var kind : List.of(TrashChange.Step.Kind.GATHER, TrashChange.Step.Kind.LINK)) {
      long first = from != null && from.kind() == kind ? from.number() : 0;
      isReached |= from != null && from.kind() == kind;
      int tag = kind == TrashChange.Step.Kind.GATHER ? TrashTable.ARRIVED_TAG : TrashTable.LINK_TAG;
      try (MetaReader.Cursor rows =
          TrashTable.ofRun(scratch.transaction(), tag, directory, run, first)) {
        while (isReached && rows.next()) {
          TrashChange.Step step = TrashTable.step(kind, rows.key());
          if (isFull()) {
            return step;
          }
          offer(step);
        }
      }
    }
    return null;
  }

  void offerRecount(InodeId file) {
    offer(arrival.planRecount(file));
  }

  /** Takes a step unless it is refused or needless, or would wait for an unresponsive mount. */
  void offer(TrashChange.Step step) {
    scratch.begin();
    try {
      TrashArrival.Changed changed = arrival.run(step);
      boolean isRecount = step.kind() == TrashChange.Step.Kind.RECOUNT;
      Refusal.when(isRecount && changed.inodes().isEmpty(), Errno.EEXIST);
      Refusal.when(isBlocked.test(List.copyOf(changed.inodes())), Errno.EBUSY);
      scratch.commit();
      steps.add(step);
      inodes.addAll(changed.inodes());
      names.addAll(changed.names());
    } catch (Refusal _) {
      scratch.undo();
      arrival.undone();
    }
  }

  @Nullable TrashChange command() {
    return steps.isEmpty()
        ? null
        : new TrashChange.Arrive(steps, List.copyOf(inodes), List.copyOf(names));
  }
}
