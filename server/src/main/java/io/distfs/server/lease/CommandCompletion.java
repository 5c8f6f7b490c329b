package io.distfs.server.lease;

import io.distfs.rules.row.Written;
import io.distfs.server.metadata.MetadataState;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Lease;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells the lease table how a command that came to the {@link ChangeGate} has ended, and grants the
 * leases that go with its outcome. Thread-safe; never blocks.
 *
 * @param isGateIdle whether no command waits at the gate
 * @param lookSoon has the waiting commands checked again, on another thread
 */
record CommandCompletion(
    MetadataState state,
    Leases leases,
    LongSupplier nanoClock,
    BooleanSupplier isGateIdle,
    Runnable lookSoon) {
  /**
   * A command has its outcome, on the thread that applies the log.
   *
   * @param by the table that let it in, if that was needed
   * @param told what its session is told of
   * @param writes whether it may go on changing what the state remembers of it
   */
  GrantedLeases landed(
      Command command,
      @Nullable LeaseTable by,
      @Nullable Entrant entrant,
      Set<InodeId> told,
      boolean writes) {
    SessionId session = command.session();
    Written written = writes ? state.written(session, command.sequence()) : null;
    Set<InodeId> all = new LinkedHashSet<>(told);
    if (written != null) {
      all.addAll(written.inodes());
    }
    Told changed = new Told(session, List.copyOf(all), state.appliedIndex());
    GrantedLeases granted =
        leases.with(
            table -> {
              if (entrant != null && table == by) {
                table.landed(entrant, changed.index());
              }
              long now = nanoClock.getAsLong();
              // Where others wait at the gate already, turns of many changes bring more.
              Told kept =
                  entrant != null && !all.isEmpty() && isGateIdle.getAsBoolean()
                      ? table.passOn(entrant, changed, now)
                      : changed;
              List<Lease> given = leases.look(table, kept, now);
              return new GrantedLeases(
                  table.generation(session),
                  written == null ? given : table.widen(given, written, now));
            });
    if (!isGateIdle.getAsBoolean() || isAnyRecalled()) {
      lookSoon.run(); // somebody may wait for just these names, or is to give a lease back
    }
    if (granted == null) {
      return GrantedLeases.NOTHING;
    }
    return written == null ? granted : unremovable(granted, state.snapshotted(written.inodes()));
  }

  /**
   * The rmdir of a directory with snapshots is refused, so it must never be written behind. Every
   * client, old ones too, leaves a name alone while another kernel is said to cache it.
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

  private boolean isAnyRecalled() {
    Boolean isAny = leases.with(table -> !table.recalled().isEmpty());
    return isAny != null && isAny;
  }

  /** A command is certainly not in the log. */
  void withdrawn(@Nullable LeaseTable by, @Nullable Entrant entrant) {
    if (entrant != null) {
      leases.with(
          table -> {
            if (table == by) {
              table.withdraw(entrant);
            }
            return null;
          });
    }
  }

  /** A command may be in the log, or may not. */
  void doubt(@Nullable LeaseTable by, @Nullable Entrant entrant) {
    if (entrant != null) {
      leases.with(
          table -> {
            if (table == by) {
              table.doubt(entrant, nanoClock.getAsLong());
            }
            return null;
          });
    }
  }
}
