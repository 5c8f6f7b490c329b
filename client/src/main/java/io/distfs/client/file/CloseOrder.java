package io.distfs.client.file;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Internal: which uploads a mutation waits for at the {@link CloseBarrier}. Immutable.
 *
 * @param awaitsAll whether it waits for every closed file, because it may destroy data or is
 *     synchronous. If not, it waits only for files that have no barrier in the dirty queue
 * @param resized a file whose upload it waits for in any case
 * @param renamed a file whose content must be ordered before its new name
 */
public record CloseOrder(boolean awaitsAll, @Nullable InodeId resized, @Nullable InodeId renamed) {
  static final CloseOrder AFTER_ALL = new CloseOrder(true, null, null);
  static final CloseOrder ADDITIVE = new CloseOrder(false, null, null);

  /** What the cached directory entries say about a rename. */
  @FunctionalInterface
  public interface Renames {
    /** The moved inode if it is no directory and certainly replaces nothing; else null. */
    @Nullable InodeId fileMovedToFreeName(Mutation.Rename rename);
  }

  /**
   * The switch has no default: a mutation without an order must not compile.
   *
   * @param sizes gives an upper bound of a file's size
   */
  static CloseOrder of(Mutation mutation, ToLongFunction<InodeId> sizes, Renames renames) {
    return switch (mutation) {
      // An xattr is written behind only if it amounts to a chmod. Others wait as they are sent.
      case Mutation.MakeNode _, Mutation.SetXattr _, Mutation.RemoveXattr _ -> ADDITIVE;
      case Mutation.SetAttributes set -> ofAttributes(set, sizes);
      case Mutation.Rename rename -> {
        InodeId moved = renames.fileMovedToFreeName(rename);
        yield moved == null ? AFTER_ALL : new CloseOrder(false, null, moved);
      }
      case Mutation.Unlink _,
          Mutation.RemoveDirectory _,
          Mutation.Link _,
          Mutation.RenameWithWhiteout _,
          Mutation.MakeUnnamed _,
          Mutation.SetFlags _,
          Mutation.DropPrivileges _,
          Mutation.Allocate _,
          Mutation.PunchHole _,
          Mutation.CloneRange _ ->
          AFTER_ALL;
      // Data passes the barrier before it is buffered, in CloseBarrier.admitWrite.
      case Mutation.WriteData _, Mutation.AppendData _ -> throw unordered(mutation);
      // Sent by sessions, tools and the leader.
      case Mutation.NoteReads _,
          Mutation.RelocateData _,
          Mutation.Together _,
          Mutation.Claim _,
          Mutation.ChangeSettings _,
          Mutation.SetLock _,
          Mutation.Delegation _,
          Mutation.OpenSession _,
          Mutation.OpenBoundSession _,
          Mutation.CloseSession _,
          Mutation.UnlockOwner _,
          Mutation.GrantInodes _,
          Mutation.GrantBlocks _,
          Mutation.ReportHeld _,
          Mutation.NoRoom _,
          Mutation.NotYet _,
          Mutation.ReadOnly _,
          Mutation.Denied _,
          Mutation.ExpireSession _,
          Mutation.CollectOrphans _,
          Mutation.ReclaimDone _,
          Mutation.RaiseLevel _,
          Mutation.Trash _,
          Mutation.Heal _,
          Mutation.Pack _,
          Mutation.SaveWalk _,
          Mutation.IndexReferences _,
          Mutation.Storage _,
          Mutation.GrantRepack _,
          Mutation.Repack _,
          Mutation.TakeSnapshot _,
          Mutation.DeleteSnapshot _,
          Mutation.PurgeSnapshots _,
          Mutation.IndexLinks _,
          Mutation.CopyNodes _,
          Mutation.CopyAttributes _,
          Mutation.PlaceBlocks _,
          Mutation.MergeBlocks _,
          Mutation.AdmitServer _,
          Mutation.SeatServer _,
          Mutation.Access _,
          Mutation.Members _,
          Mutation.TakeLeases _,
          Mutation.MarkStale _,
          Mutation.LateDelivery _,
          Mutation.ExpireLeases _,
          Mutation.RaiseOrphanFloor _,
          Mutation.ResumeSession _,
          Mutation.AdoptSession _,
          Mutation.Redo _,
          Mutation.SetSessionMode _,
          Mutation.CountUsage _ ->
          throw unordered(mutation);
    };
  }

  private static CloseOrder ofAttributes(
      Mutation.SetAttributes set, ToLongFunction<InodeId> sizes) {
    Long size = set.change().size();
    if (size == null) {
      return ADDITIVE;
    }
    // Only ftruncate(2) relies on the cached size. O_TRUNC waits whatever that is.
    boolean mayShrink = set.change().ifNamed() || size < sizes.applyAsLong(set.inode());
    return new CloseOrder(mayShrink, set.inode(), null);
  }

  private static IllegalArgumentException unordered(Mutation mutation) {
    return new IllegalArgumentException(
        mutation.getClass().getSimpleName() + " does not pass the close barrier");
  }
}
