package io.distfs.rules.apply;

import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.InodeVersion;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies the changes of an ended session again, up to the first that would overwrite what another
 * session has done meanwhile. Stateless.
 */
final class RedoRule {
  private RedoRule() {}

  static Result redo(Transition transition, Command command, Mutation.Redo redo) {
    Refusal.when(
        redo.steps().isEmpty()
            || !redo.steps().stream().allMatch(step -> Mutation.Redo.takes(step.mutation())),
        Errno.EINVAL);
    List<Outcome> outcomes = new ArrayList<>(redo.steps().size());
    for (Mutation.Redo.Step step : redo.steps()) {
      transition.begin();
      transition.noteAcknowledged();
      Errno errno = check(transition, step);
      transition.at(timeOf(transition, step));
      Outcome outcome =
          errno == Errno.OK
              ? TogetherRule.applyPart(transition, command, step.mutation())
              : Outcome.refused(errno);
      outcomes.add(outcome);
      if (outcome.errno() != Errno.OK) {
        break;
      }
    }
    transition.begin();
    return new Result.Parts(outcomes);
  }

  private static Errno check(Transition transition, Mutation.Redo.Step step) {
    Errno ofScope = transition.scope().check(step); // first: it must learn nothing of other trees
    if (ofScope != Errno.OK) {
      return ofScope;
    }
    Records records = transition.records();
    for (InodeVersion expected : step.unchanged()) {
      Inode inode = records.inode(expected.inode());
      if (inode == null
          || (expected.version() != Mutation.Redo.ANY_VERSION
              && expected.version() != inode.version)) {
        return Errno.ESTALE;
      }
    }
    for (Footprint.Entry entry : Footprint.of(step.mutation()).removed()) {
      Dentry present = records.dentry(entry.directory(), entry.name());
      if (present != null && !step.listed().contains(present.inode())) {
        return Errno.ESTALE;
      }
    }
    boolean isTaken =
        step.mutation() instanceof Mutation.MakeNode make
            && records.dentry(make.parent(), make.name()) != null;
    return isTaken ? Errno.EEXIST : Errno.OK;
  }

  /** The step's own, unless one of its inodes has changed since: times must not go back. */
  private static Timestamp timeOf(Transition transition, Mutation.Redo.Step step) {
    Timestamp time = step.time();
    for (InodeId id : Footprint.of(step.mutation()).inodes()) {
      Inode inode = transition.records().inode(id);
      if (inode != null && inode.ctime.compareTo(time) > 0) {
        time = Timestamp.max(transition.now(), inode.ctime.plusOneNano());
      }
    }
    return time;
  }
}
