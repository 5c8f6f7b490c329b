package io.distfs.server.lease;

import io.distfs.rules.row.Written;
import io.distfs.server.metadata.MetadataState;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Lease;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells the lease table how a command that came to the {@link ChangeGate} has ended, and grants the
 * leases that go with its outcome. Thread-safe; never blocks.
 *
 * @param isGateIdle whether no command waits at the gate
 */
record CommandCompletion(
    MetadataState state,
    Leases leases,
    LongSupplier nanoClock,
    BooleanSupplier isGateIdle,
    Runnable requestRound) {
  /** A change in flight, and the term whose table tracks it. A later term knows nothing of it. */
  record Admission(TermLeases term, Change change) {}

  /**
   * A command has its outcome, on the thread that applies the log.
   *
   * @param result null if the response brings no leases
   */
  GrantedLeases applied(Command logged, @Nullable Admission admission, @Nullable Result result) {
    SessionId session = logged.session();
    Written written =
        result != null && logged.mutation() instanceof Mutation.Together
            ? state.written(session, logged.sequence())
            : null;
    Set<InodeId> inodes = result == null ? new LinkedHashSet<>() : leasable(result, admission);
    if (written != null) {
      inodes.addAll(written.inodes());
    }
    ReadSet read = new ReadSet(session, List.copyOf(inodes), state.appliedIndex());
    GrantedLeases granted =
        leases.getOr(GrantedLeases.NOTHING, term -> grant(term, admission, read, written));
    if (!isGateIdle.getAsBoolean() || leases.test(term -> !term.table.outbox.due().isEmpty())) {
      requestRound.run(); // a command may wait for these entries, or the policy has caused a recall
    }
    return written == null ? granted : unremovable(granted, state.snapshotted(written.inodes()));
  }

  private GrantedLeases grant(
      TermLeases term, @Nullable Admission admission, ReadSet read, @Nullable Written written) {
    if (admission != null && admission.term == term) {
      term.grantor.applied(admission.change, read.index());
    }
    long now = nanoClock.getAsLong();
    // While others wait at the gate, a lease pays: its session gets a turn of many changes.
    ReadSet selected =
        admission != null && !read.inodes().isEmpty() && isGateIdle.getAsBoolean()
            ? term.grantor.selectForOutcome(admission.change, read, now)
            : read;
    List<Lease> granted = leases.grantRead(term, selected);
    return new GrantedLeases(
        term.sessions.generation(read.session()),
        written == null ? granted : term.grantor.grantWrite(granted, written, now));
  }

  /** The inodes that a command has touched, created or found, except those without a link. */
  private static Set<InodeId> leasable(Result result, @Nullable Admission admission) {
    Set<InodeId> inodes = new LinkedHashSet<>();
    if (admission != null) {
      admission.change.touched().forEach(wanted -> inodes.add(wanted.inode()));
    }
    InodeId subject = result.subject();
    if (subject != null) {
      inodes.add(subject);
    }
    switch (result) {
      case Result.Parts parts ->
          parts.outcomes().forEach(part -> inodes.addAll(leasable(part.result(), null)));
      case Result.Removed removed -> removeUnlinked(inodes, removed.removed());
      case Result.Renamed renamed -> removeUnlinked(inodes, renamed.replaced());
      default -> {}
    }
    return inodes;
  }

  private static void removeUnlinked(Set<InodeId> inodes, @Nullable Attributes attributes) {
    if (attributes != null && attributes.nlink() == 0) {
      inodes.remove(attributes.inode());
    }
  }

  /**
   * The rmdir of a directory with snapshots is refused, so it must never be written behind. A
   * client removes no entry by write-behind while another kernel is said to cache it.
   */
  private static GrantedLeases unremovable(GrantedLeases granted, Set<InodeId> directories) {
    if (directories.isEmpty()) {
      return granted;
    }
    List<Lease> leases = new ArrayList<>(granted.leases());
    leases.replaceAll(
        lease ->
            lease.kind() == Lease.Kind.WRITE && directories.contains(lease.inode())
                ? new Lease(lease.inode(), Lease.Kind.WRITE, Integer.MAX_VALUE)
                : lease);
    return new GrantedLeases(granted.generation(), leases);
  }

  /** A command is certainly not in the log. */
  void withdrawn(@Nullable Admission admission) {
    update(admission, ChangesInFlight::end);
  }

  /** A command may be in the log, or may not. */
  void inDoubt(@Nullable Admission admission) {
    update(admission, (inFlight, change) -> inFlight.doubt(change, nanoClock.getAsLong()));
  }

  private void update(@Nullable Admission admission, BiConsumer<ChangesInFlight, Change> action) {
    if (admission != null) {
      leases.run(
          term -> {
            if (term == admission.term) {
              action.accept(term.table.inFlight, admission.change);
            }
          });
    }
  }
}
