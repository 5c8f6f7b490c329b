package io.distfs.rules.apply;

import io.distfs.rules.row.WalkRecord;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;

/** Stores the progress of the leader's walks. Stateless. */
final class WalkRule {
  private WalkRule() {}

  static Result save(Transition transition, Mutation.SaveWalk save) {
    WalkRecord last = WalkRecord.read(transition.transaction(), save.walk());
    WalkRecord next =
        save.complete()
            ? new WalkRecord(ByteString.EMPTY, transition.now().seconds(), save.state())
            : new WalkRecord(save.state(), last.completedSeconds(), last.result());
    next.write(transition.transaction(), save.walk());
    return new Result.None();
  }
}
