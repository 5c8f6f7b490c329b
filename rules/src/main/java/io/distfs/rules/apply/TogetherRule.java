package io.distfs.rules.apply;

import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SessionState;
import io.distfs.rules.row.Written;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.InodeVersion;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Changes that go together. Each is judged as if it had come alone, at the time at which it was
 * made; all are in the state at once, or none. Stateless.
 */
final class TogetherRule {
  private TogetherRule() {}

  static Result carryOut(Transition transition, Command command, Mutation.Together wish) {
    Refusal.when(
        !wish.parts().stream().allMatch(part -> Mutation.Together.takes(part.mutation())),
        Errno.EINVAL);
    Refusal.when(
        wish.parts().isEmpty() || (!wish.flush() && wish.parts().size() > 1), Errno.EINVAL);
    SessionId by = command.session();
    List<Outcome> outcomes = new ArrayList<>(wish.parts().size());
    wish.over().forEach(sequence -> transition.scope().beforeRelease(by, sequence));
    if (transition.usageCount() != null) { // first: released leases exempt no part from a quota
      wish.over().forEach(sequence -> Written.forget(transition.transaction(), by, sequence));
    }
    transition.noteWritten();
    for (Mutation.Together.Part part : wish.parts()) {
      transition.begin();
      transition.at(part.time());
      if (wish.flush()) {
        transition.promise();
      }
      outcomes.add(applyPart(transition, command, part.mutation()));
    }
    transition.begin();
    Set<InodeId> written = transition.takeWritten();
    if (!written.isEmpty()) {
      Written.put(transition.transaction(), by, command.sequence(), written);
    }
    wish.over().forEach(sequence -> Written.forget(transition.transaction(), by, sequence));
    return new Result.Parts(outcomes);
  }

  /** Applies one change of a command that has several, after {@link Transition#begin}. */
  static Outcome applyPart(Transition transition, Command whole, Mutation part) {
    SessionState before = transition.session();
    Outcome outcome =
        Pipeline.outcome(
            transition, new Command(whole.session(), whole.sequence(), whole.lowestOpen(), part));
    if (outcome.errno() != Errno.OK) {
      transition.setSession(before); // with the ids it had used
    }
    return outcome;
  }

  /** Who knows an inode by an older version would go on from something that is not so. */
  static Result claim(Transition transition, Mutation.Claim wish) {
    for (InodeVersion one : wish.inodes()) {
      Inode inode = transition.records().inode(one.inode());
      if (inode != null
          && inode.version == one.version()
          && !transition.trashGuard().holds(inode)
          && (transition.usageCount() == null || !transition.quotas().isTight(transition, inode))) {
        transition.countAsWritten(inode.id);
      }
    }
    return new Result.None();
  }
}
