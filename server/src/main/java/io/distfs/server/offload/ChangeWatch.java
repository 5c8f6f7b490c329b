package io.distfs.server.offload;

import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.StorageChange;
import io.distfs.shared.message.StoreChange;
import java.util.List;

/**
 * The last log entries that buckets should record. Starting a server, mounting and reading are not
 * among them: a copy of the cluster that does no more must not fence the original. Written by the
 * thread that applies entries; any thread reads it.
 */
final class ChangeWatch {
  private volatile long changeIndex;
  private volatile long storageIndex;

  void noteApplied(long index, List<Command> commands) {
    for (Command command : commands) {
      if (!isHousekeeping(command.mutation())) {
        changeIndex = index;
        if (command.mutation() instanceof Mutation.Storage) {
          storageIndex = index;
        }
      }
    }
  }

  /** The last entry that may have changed which objects are needed; 0 if none was applied. */
  long changeIndex() {
    return changeIndex;
  }

  /** The last of them that concerned moves, stores or backups. */
  long storageIndex() {
    return storageIndex;
  }

  private static boolean isHousekeeping(Mutation mutation) {
    return switch (mutation) {
      case Mutation.OpenSession _,
          Mutation.OpenBoundSession _,
          Mutation.ResumeSession _,
          Mutation.AdoptSession _,
          Mutation.SetSessionMode _,
          Mutation.TakeLeases _,
          Mutation.MarkStale _,
          Mutation.LateDelivery _,
          Mutation.ExpireLeases _,
          Mutation.RaiseOrphanFloor _,
          Mutation.CloseSession _,
          Mutation.ExpireSession _,
          Mutation.GrantInodes _,
          Mutation.GrantBlocks _,
          Mutation.GrantRepack _,
          Mutation.ReportHeld _,
          Mutation.NoteReads _,
          Mutation.SetLock _,
          Mutation.UnlockOwner _,
          Mutation.Delegation _,
          Mutation.ReclaimDone _,
          Mutation.Denied _,
          Mutation.Access _,
          Mutation.Members _,
          Mutation.Heal _ ->
          true;
      case Mutation.Together together ->
          together.parts().stream().allMatch(part -> isHousekeeping(part.mutation()));
      case Mutation.Storage(StorageChange change) ->
          change instanceof StorageChange.GrantMoves
              || change instanceof StoreChange.Scrubbed
              || change instanceof StoreChange.NoteBackups;
      default -> false;
    };
  }
}
