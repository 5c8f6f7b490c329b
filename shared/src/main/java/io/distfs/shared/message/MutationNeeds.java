package io.distfs.shared.message;

import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.XattrNamespace;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.Right;
import io.distfs.shared.message.Footprint.Entry;
import io.distfs.shared.message.Need.Access;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The {@link Need} of each mutation. No default: an undecided one must not compile. The state
 * machine reads these, so those of a released feature level must not change. Stateless.
 */
final class MutationNeeds {
  private static final ByteString CAPABILITY = ByteString.of("security.capability");
  private static final Need LEADER_ONLY = Need.never("send the leader's commands");

  private MutationNeeds() {}

  static Need of(Mutation mutation) {
    return switch (mutation) {
      case Mutation.MakeNode make ->
          ofEntry(make.parent(), make.name()).creating(make.inode()).as(make.credentials());
      case Mutation.MakeUnnamed make ->
          Need.of(make.directory(), Access.CHANGE_ENTRIES)
              .creating(make.inode())
              .as(make.credentials());
      case Mutation.Link link ->
          ofEntry(link.newParent(), link.newName())
              .and(List.of(link.inode()), Access.STAT)
              .as(link.credentials());
      case Mutation.Unlink unlink ->
          ofEntry(unlink.parent(), unlink.name()).as(unlink.credentials());
      case Mutation.RemoveDirectory remove ->
          ofEntry(remove.parent(), remove.name()).as(remove.credentials());
      case Mutation.Rename move ->
          Need.ofEntries(Footprint.of(move).entries()).as(move.credentials());
      case Mutation.RenameWithWhiteout move ->
          Need.ofEntries(Footprint.of(move).entries())
              .creating(move.whiteout())
              .as(move.credentials());
      case Mutation.SetAttributes set ->
          Need.of(set.inode(), accessOf(set.change())).as(set.credentials());
      case Mutation.SetFlags set -> Need.of(set.inode(), Access.STAT).as(set.credentials());
      case Mutation.DropPrivileges drop -> Need.of(drop.inode(), Access.WRITE).as(drop.writer());
      case Mutation.SetXattr set -> ofXattr(set.inode(), set.name()).as(set.credentials());
      // Every write removes it, and clients do that in root's name.
      case Mutation.RemoveXattr remove when remove.name().equals(CAPABILITY) ->
          Need.of(remove.inode(), Access.WRITE);
      case Mutation.RemoveXattr remove ->
          ofXattr(remove.inode(), remove.name()).as(remove.credentials());
      case Mutation.NoteReads note ->
          Need.of(note.reads().stream().map(Mutation.NoteReads.Read::inode).toList(), Access.READ);
      case Mutation.WriteData write -> ofData(write.inode(), write.segments());
      case Mutation.AppendData append -> ofData(append.inode(), append.segments());
      case Mutation.RelocateData move -> ofData(move.inode(), move.segments());
      case Mutation.CloneRange clone ->
          Need.of(clone.target(), Access.WRITE).and(List.of(clone.source()), Access.READ);
      case Mutation.Allocate allocate -> Need.of(allocate.inode(), Access.WRITE);
      case Mutation.PunchHole punch -> Need.of(punch.inode(), Access.WRITE);
      // A copy keeps its owner and its set-ID bits, as only root's would.
      case Mutation.CopyNodes copy ->
          Need.ofEntries(copy.entries())
              .and(
                  copy.nodes().stream().map(Mutation.CopyNodes.Node::source).toList(),
                  Access.ADMINISTER)
              .as(Credentials.ROOT);
      case Mutation.CopyAttributes copy ->
          Need.of(
                  copy.pairs().stream().map(Mutation.CopyAttributes.Pair::target).toList(),
                  Access.WRITE)
              .and(
                  copy.pairs().stream().map(Mutation.CopyAttributes.Pair::source).toList(),
                  Access.ADMINISTER)
              .as(Credentials.ROOT);
      case Mutation.Claim claim ->
          Need.of(claim.inodes().stream().map(InodeVersion::inode).toList(), Access.LEASE);
      case Mutation.ReportHeld report -> Need.of(report.held(), Access.STAT);
      case Mutation.SetLock set ->
          set.lock().mode() == FileLock.Mode.UNLOCK
              ? Need.NOTHING
              : Need.of(set.inode(), Access.STAT);
      case Mutation.Delegation(DelegationChange change) -> ofDelegation(change);
      case Mutation.TakeSnapshot take ->
          Need.of(take.directory(), Access.ADMINISTER)
              .with(take.name() == null ? Set.of() : Set.of(Right.SNAPSHOT_CREATE));
      case Mutation.DeleteSnapshot delete ->
          Need.of(delete.directory(), Access.ADMINISTER).with(Set.of(Right.SNAPSHOT_DELETE));
      case Mutation.ChangeSettings change -> ofSettings(change);
      case Mutation.Trash(TrashChange change) -> ofTrash(change);
      case Mutation.SetSessionMode(SessionMode mode) ->
          switch (mode) {
            case BOUNDED_CREATES, ON_CREDIT -> Need.NOTHING;
            case RESTORING -> Need.never("pass quotas");
          };
      case Mutation.Together _,
          Mutation.Redo _,
          Mutation.AdoptSession _,
          Mutation.UnlockOwner _,
          Mutation.OpenSession _,
          Mutation.CloseSession _,
          Mutation.ResumeSession _,
          Mutation.GrantInodes _,
          Mutation.GrantBlocks _,
          Mutation.CountUsage _ ->
          Need.NOTHING;
      // The leader logs these in a session's name, and takes them from no client.
      case Mutation.NoRoom _, Mutation.NotYet _, Mutation.ReadOnly _, Mutation.Denied _ ->
          Need.NOTHING;
      case Mutation.OpenBoundSession _,
          Mutation.ExpireSession _,
          Mutation.TakeLeases _,
          Mutation.MarkStale _,
          Mutation.ExpireLeases _,
          Mutation.LateDelivery _,
          Mutation.CollectOrphans _,
          Mutation.RaiseOrphanFloor _,
          Mutation.ReclaimDone _,
          Mutation.RaiseLevel _,
          Mutation.PlaceBlocks _,
          Mutation.GrantRepack _,
          Mutation.Repack _,
          Mutation.Pack _,
          Mutation.Storage _,
          Mutation.MergeBlocks _,
          Mutation.PurgeSnapshots _,
          Mutation.IndexLinks _,
          Mutation.IndexReferences _,
          Mutation.SaveWalk _,
          Mutation.AdmitServer _,
          Mutation.SeatServer _,
          Mutation.Access _,
          Mutation.Members _,
          Mutation.Heal _ ->
          LEADER_ONLY;
    };
  }

  private static Need ofEntry(InodeId directory, FileName name) {
    return Need.ofEntries(List.of(new Entry(directory, name)));
  }

  /** Times that are set to now, and a size, take write permission. The rest takes the owner. */
  private static Access accessOf(AttributeChange change) {
    boolean touches =
        change.atime() instanceof AttributeChange.TimeChange.Now
            && change.mtime() instanceof AttributeChange.TimeChange.Now;
    return touches || change.size() != null ? Access.WRITE : Access.STAT;
  }

  private static Need ofXattr(InodeId inode, ByteString name) {
    return Need.of(inode, XattrNamespace.USER.has(name) ? Access.WRITE : Access.STAT);
  }

  /** The rule refuses a listed block that no extent references. */
  private static Need ofData(InodeId inode, List<Segment> segments) {
    List<BlockId> blocks = new ArrayList<>();
    for (Segment segment : segments) {
      if (segment instanceof Extent extent) {
        blocks.add(extent.block());
      }
    }
    return Need.of(inode, Access.WRITE).referencing(blocks);
  }

  /** A release touches only what the session holds, and must pass wherever the inode is now. */
  private static Need ofDelegation(DelegationChange change) {
    return switch (change) {
      case DelegationChange.Acquire acquire -> Need.of(acquire.inode(), Access.STAT);
      case DelegationChange.Return _, DelegationChange.Surrender _ -> Need.NOTHING;
      case DelegationChange.Revoke _ -> LEADER_ONLY;
    };
  }

  private static Need ofSettings(Mutation.ChangeSettings change) {
    if (change.owner().kind() != SettingsOwner.Kind.DIRECTORY) {
      return Need.never("set the quotas of users and groups");
    }
    if (change.values().keySet().stream().anyMatch(Setting::isOfBackups)) {
      return Need.never("change the schedule of backups");
    }
    // A schedule both takes and deletes snapshots.
    return Need.of(new InodeId(change.owner().id()), Access.CONFIGURE)
        .with(
            change.values().containsKey(Setting.SNAPSHOTS)
                ? EnumSet.allOf(Right.class)
                : Set.of(Right.SETTINGS));
  }

  private static Need ofTrash(TrashChange change) {
    return switch (change) {
      case TrashChange.EmptyPart part ->
          Need.of(part.directory(), Access.ADMINISTER)
              .under(mapping -> mapping.includesUser((int) part.owner()));
      case TrashChange.Empty _ -> Need.never("empty the whole trash");
      case TrashChange.Arrive _, TrashChange.Move _, TrashChange.Purge _, TrashChange.Emptied _ ->
          LEADER_ONLY;
    };
  }
}
