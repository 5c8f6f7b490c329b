package io.distfs.rules.apply;

import io.distfs.rules.query.Holdings;
import io.distfs.rules.query.ReachCache;
import io.distfs.rules.query.ScopeRule;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.RemovedLinks;
import io.distfs.rules.row.ScopeState;
import io.distfs.rules.row.SessionIdentity;
import io.distfs.rules.row.Written;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.ScopedKey;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Need;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Confines one command to the scope of its session. The leader has checked it too, but on a state
 * that lacked the commands in flight. Confined to that command, with all its parts.
 */
final class ScopeGuard {
  /** For the leader, and for sessions without a scope. */
  static final ScopeGuard NONE = new ScopeGuard(null);

  private final @Nullable Confined confined;

  private record Confined(Records records, Scope scope, Holdings holdings, ReachCache cache) {
    /** A new one each time, since the parts of a command change the tree. */
    ScopeRule rule() {
      return new ScopeRule(records, scope, holdings, cache);
    }
  }

  private ScopeGuard(@Nullable Confined confined) {
    this.confined = confined;
  }

  static ScopeGuard of(Transition transition, SessionId session, ReachCache cache) {
    boolean hasScopes =
        transition.level() >= Level.SCALE && ScopeState.read(transition.transaction()) != null;
    SessionIdentity identity = hasScopes ? transition.records().identity(session) : null;
    ScopedKey key = identity == null ? null : identity.scoped();
    if (key == null) {
      return NONE;
    }
    Records records = transition.withSnapshots();
    return new ScopeGuard(new Confined(records, key.scope(), Holdings.of(records, session), cache));
  }

  @Nullable Scope scope() {
    return confined == null ? null : confined.scope;
  }

  /** Refuses a mutation, or returns what is carried out of it: a list loses what fails. */
  Mutation confine(Mutation mutation) {
    if (confined == null) {
      return mutation;
    }
    ScopeRule rule = confined.rule();
    return switch (mutation) {
      case Mutation.NoteReads note ->
          new Mutation.NoteReads(
              note.reads().stream()
                  .filter(read -> rule.permits(read.inode(), Need.Access.READ))
                  .toList());
      case Mutation.Claim claim ->
          new Mutation.Claim(
              claim.inodes().stream()
                  .filter(one -> rule.permits(one.inode(), Need.Access.LEASE))
                  .toList());
      case Mutation.ReportHeld report ->
          new Mutation.ReportHeld(
              report.orphanSequence(),
              report.held().stream()
                  .filter(inode -> rule.permits(inode, Need.Access.STAT))
                  .toList());
      default -> {
        Errno errno = rule.check(Need.of(mutation));
        Refusal.when(errno != Errno.OK, errno);
        yield mutation;
      }
    };
  }

  /** OK, or why the scope does not permit the step. */
  Errno check(Mutation.Redo.Step step) {
    return confined == null ? Errno.OK : confined.rule().check(Need.of(step));
  }

  /** A file has lost a link, and has others. If they all lie outside, it may still be open here. */
  void linkRemoved(Transition transition, InodeId directory, Inode file) {
    if (confined != null
        && transition.level() >= Level.SAFE_DEFAULTS
        && confined.rule().hasLeftTree(file, directory)) {
      long number = ++transition.counters().orphanSequence;
      RemovedLinks.add(transition.transaction(), transition.session(), file.id, number);
    }
  }

  /** The command releases a write lease, but may itself still flush under it. */
  void beforeRelease(SessionId session, long sequence) {
    Written row =
        confined == null ? null : Written.read(confined.records.reader(), session, sequence);
    if (confined != null && row != null) {
      confined.holdings.addWritten(row.inodes());
    }
  }

  /** Later parts of the command may change what an earlier one has written. */
  void written(InodeId inode) {
    if (confined != null) {
      confined.holdings.addWritten(List.of(inode));
    }
  }

  /** Those of the changed inodes on which the session must not keep or get a write lease. */
  List<InodeId> unleasable(List<Inode> changed) {
    if (confined == null || changed.isEmpty()) {
      return List.of();
    }
    ScopeRule rule = confined.rule();
    return changed.stream().filter(inode -> !rule.mayLease(inode)).map(inode -> inode.id).toList();
  }
}
