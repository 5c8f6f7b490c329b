package io.distfs.server.metadata;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.message.AwaitLock;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.transport.Request;
import java.util.List;

/** What the leader does with the mutations, queries and locks of a read-only key. Stateless. */
final class ReadOnlyGuard {
  private static final Mutation REFUSAL = new Mutation.ReadOnly();

  private ReadOnlyGuard() {}

  /** What goes into the log. No default: a new mutation must not compile until it is decided. */
  static Mutation asLogged(Mutation mutation) {
    return switch (mutation) {
      case Mutation.OpenSession _,
          Mutation.CloseSession _,
          Mutation.ReportHeld _,
          Mutation.UnlockOwner _ ->
          mutation;
      // Without inode numbers a client's create would time out instead of being refused.
      case Mutation.GrantInodes _ -> mutation;
      case Mutation.SetLock set -> set.lock().mode() == FileLock.Mode.EXCLUSIVE ? REFUSAL : set;
      // Clients retry atime updates until they succeed.
      case Mutation.NoteReads _ -> new Mutation.NoteReads(List.of());
      case Mutation.MakeNode _,
          Mutation.Unlink _,
          Mutation.RemoveDirectory _,
          Mutation.Rename _,
          Mutation.RenameWithWhiteout _,
          Mutation.MakeUnnamed _,
          Mutation.Link _,
          Mutation.SetAttributes _,
          Mutation.ChangeSettings _,
          Mutation.SetFlags _,
          Mutation.DropPrivileges _,
          Mutation.SetXattr _,
          Mutation.RemoveXattr _,
          Mutation.WriteData _,
          Mutation.AppendData _,
          Mutation.Allocate _,
          Mutation.CloneRange _,
          Mutation.GrantRepack _,
          Mutation.Repack _,
          Mutation.CopyNodes _,
          Mutation.CopyAttributes _,
          Mutation.RelocateData _,
          Mutation.PunchHole _,
          Mutation.OpenBoundSession _,
          Mutation.ExpireSession _,
          Mutation.GrantBlocks _,
          Mutation.CollectOrphans _,
          Mutation.ReclaimDone _,
          Mutation.Delegation _,
          Mutation.NoRoom _,
          Mutation.NotYet _,
          Mutation.ReadOnly _,
          Mutation.RaiseLevel _,
          Mutation.Trash _,
          Mutation.Heal _,
          Mutation.MergeBlocks _,
          Mutation.PlaceBlocks _,
          Mutation.AdmitServer _,
          Mutation.SeatServer _,
          Mutation.Access _,
          Mutation.Together _,
          Mutation.TakeSnapshot _,
          Mutation.DeleteSnapshot _,
          Mutation.PurgeSnapshots _,
          Mutation.IndexLinks _,
          Mutation.Claim _,
          Mutation.TakeLeases _,
          Mutation.MarkStale _,
          Mutation.CountUsage _,
          Mutation.Members _ ->
          REFUSAL;
    };
  }

  /** EROFS for the one query with an effect: it reserves free space. */
  static void check(Request request, Query query) {
    refuseIf(request, query instanceof Query.RoomFor);
  }

  /** EROFS for a wait that would hold up the waiters behind it in vain. */
  static void check(Request request, AwaitLock wait) {
    refuseIf(request, wait.lock().mode() == FileLock.Mode.EXCLUSIVE);
  }

  private static void refuseIf(Request request, boolean writes) {
    if (writes && request.isReadOnly()) {
      throw new FsException(Errno.EROFS, "this machine's key is read-only");
    }
  }
}
