package io.distfs.server.metadata;

import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.Mutation;

/**
 * Where a command waits in the {@link Batcher}, and how much of an entry it takes.
 *
 * <p>Commands of different sessions may overtake each other. None of them is acknowledged yet, and
 * the network could have delivered them in any order. A lease or a lock is released only after the
 * commands that it covered are applied. That leaves the commands that are about another session
 * than their sender's.
 *
 * @param lane the session whose share it uses, and whose commands it keeps its order with
 * @param isFence whether it keeps its order with the commands of all sessions
 * @param operations the parts of a batch; otherwise 1
 * @param cuts the most extents that it cuts
 */
public record Placement(SessionId lane, boolean isFence, int operations, int cuts) {
  /** Of a command as it goes into the log. */
  public static Placement of(Command command, int cuts) {
    Mutation mutation = command.mutation();
    int operations =
        switch (mutation) {
          case Mutation.Together batch -> batch.parts().size();
          case Mutation.Redo redo -> redo.steps().size();
          default -> 1;
        };
    return new Placement(laneOf(command), isFence(mutation), operations, cuts);
  }

  /** A session's commands clear its mark as stale, so their order with the mark matters. */
  private static SessionId laneOf(Command command) {
    return switch (command.mutation()) {
      case Mutation.TakeLeases take -> take.session();
      case Mutation.ExpireLeases expire -> expire.session();
      case Mutation.MarkStale mark -> mark.session();
      case Mutation.LateDelivery late -> late.session();
      case Mutation.Delegation(DelegationChange.Surrender surrender) -> surrender.session();
      default -> command.session();
    };
  }

  /**
   * These take locks or leases from one session for the benefit of others. That session's queued
   * changes must come first, and the commands that need what it has lost must follow.
   */
  private static boolean isFence(Mutation mutation) {
    return switch (mutation) {
      case Mutation.ExpireSession _,
          Mutation.AdoptSession _,
          Mutation.Delegation(DelegationChange.Revoke _) ->
          true;
      case Mutation.LateDelivery late -> late.step() != Mutation.LateDelivery.Step.ENABLE;
      default -> false;
    };
  }
}
