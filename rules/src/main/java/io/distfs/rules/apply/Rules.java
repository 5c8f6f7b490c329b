package io.distfs.rules.apply;

import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Refusal;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.MutationKind;
import io.distfs.shared.message.Result;

/** Which rule judges which mutation. Stateless. */
final class Rules {
  private Rules() {}

  static Result carryOut(Transition transition, Command command) {
    Mutation mutation = command.mutation();
    boolean bySystem = command.session().equals(SessionId.SYSTEM);
    MutationKind kind = Footprint.of(mutation).kind();
    boolean isPermitted =
        switch (kind.sender()) {
          case ANYONE, SESSION_OR_LEADER -> true;
          case LEADER -> bySystem;
          case SESSION, LEADER_FOR_SESSION -> !bySystem;
        };
    Refusal.when(!isPermitted, Errno.EINVAL);
    Refusal.when(kind.level() > transition.level(), Errno.EOPNOTSUPP);
    return switch (transition.scope().confine(mutation)) {
      case Mutation.MakeNode wish -> MakeNodeRule.make(transition, wish);
      case Mutation.Unlink wish -> RemoveRule.unlink(transition, wish);
      case Mutation.RemoveDirectory wish -> RemoveRule.removeDirectory(transition, wish);
      case Mutation.Rename wish -> RenameRule.rename(transition, wish);
      case Mutation.RenameWithWhiteout wish -> RenameRule.rename(transition, wish);
      case Mutation.MakeUnnamed wish -> MakeNodeRule.makeUnnamed(transition, wish);
      case Mutation.Link wish -> MakeNodeRule.link(transition, wish);
      case Mutation.SetAttributes wish -> AttributeRule.set(transition, wish);
      case Mutation.ChangeSettings wish -> SettingsRule.changeForSession(transition, wish);
      case Mutation.SetFlags wish -> FlagRule.set(transition, wish);
      case Mutation.DropPrivileges wish -> Privileges.drop(transition, wish);
      case Mutation.NoteReads wish -> ReadRule.note(transition, wish);
      case Mutation.SetXattr wish -> XattrRule.set(transition, wish);
      case Mutation.RemoveXattr wish -> XattrRule.remove(transition, wish);
      case Mutation.WriteData wish -> ContentRule.write(transition, wish);
      case Mutation.AppendData wish -> ContentRule.append(transition, wish);
      case Mutation.Allocate wish -> AllocateRule.allocate(transition, wish);
      case Mutation.CloneRange wish -> CloneRule.clone(transition, wish);
      case Mutation.GrantRepack _ -> RepackGrantRule.open(transition, Keys.META_REPACK_GRANT);
      case Mutation.Storage storage -> MoveRule.change(transition, storage.change());
      case Mutation.Repack wish -> RepackRule.repack(transition, wish);
      case Mutation.Pack pack -> PackRule.pack(transition, pack);
      case Mutation.CopyNodes copy -> new CopyRule(transition).nodes(copy);
      case Mutation.CopyAttributes copy -> new CopyRule(transition).attributes(copy);
      case Mutation.RelocateData wish -> ContentRule.relocate(transition, wish);
      case Mutation.PunchHole wish -> ContentRule.punch(transition, wish);
      case Mutation.OpenSession wish -> Sessions.open(transition, wish, null);
      case Mutation.OpenBoundSession wish -> Sessions.open(transition, wish.open(), wish.key());
      case Mutation.CloseSession _ -> Sessions.close(transition, command.session());
      case Mutation.ExpireSession wish -> TombstoneRule.expire(transition, wish);
      case Mutation.AdoptSession adopt -> TombstoneRule.adopt(transition, adopt);
      case Mutation.Redo redo -> RedoRule.redo(transition, command, redo);
      case Mutation.GrantInodes wish -> GrantRule.grantInodes(transition, wish);
      case Mutation.GrantBlocks wish -> GrantRule.grantBlocks(transition, wish);
      case Mutation.ReportHeld wish -> Orphans.reportHeld(transition, wish);
      case Mutation.RaiseOrphanFloor wish -> Orphans.raiseFloor(transition, wish);
      case Mutation.CollectOrphans wish -> Orphans.collect(transition, wish);
      case Mutation.ReclaimDone wish -> ReclaimRule.done(transition, wish);
      case Mutation.SetLock wish -> LockRule.set(transition, wish);
      case Mutation.UnlockOwner wish -> LockRule.unlockOwner(transition, wish);
      case Mutation.Delegation wish -> DelegationRule.change(transition, wish.change());
      case Mutation.NoRoom _ -> throw new Refusal(Errno.ENOSPC);
      case Mutation.NotYet _ -> throw new Refusal(Errno.EAGAIN);
      case Mutation.ReadOnly _ -> throw new Refusal(Errno.EROFS);
      case Mutation.Denied denied -> throw new Refusal(denied.errno());
      case Mutation.RaiseLevel wish -> LevelRule.raise(transition, wish);
      case Mutation.Trash wish -> TrashRule.change(transition, wish.change());
      case Mutation.Heal wish -> HealingRule.change(transition, wish.change());
      case Mutation.MergeBlocks wish -> MergeRule.merge(transition, wish);
      case Mutation.PlaceBlocks wish -> PlaceRule.place(transition, wish);
      case Mutation.AdmitServer wish -> MemberRule.admit(transition, wish);
      case Mutation.SeatServer wish -> MemberRule.seat(transition, wish);
      case Mutation.Access wish -> AccessRule.change(transition, wish.change());
      case Mutation.Together wish -> TogetherRule.carryOut(transition, command, wish);
      case Mutation.TakeSnapshot take -> SnapshotRule.take(transition, command.session(), take);
      case Mutation.DeleteSnapshot delete -> SnapshotRule.delete(transition, delete);
      case Mutation.PurgeSnapshots _ -> PurgeRule.purge(transition);
      case Mutation.IndexLinks _ -> LinkRule.indexNext(transition);
      case Mutation.Claim wish -> TogetherRule.claim(transition, wish);
      case Mutation.TakeLeases wish -> Sessions.takeLeases(transition, wish);
      case Mutation.MarkStale wish -> Sessions.markStale(transition, wish);
      case Mutation.ExpireLeases expire -> Sessions.expireLeases(transition, expire.session());
      case Mutation.LateDelivery late -> LateDeliveryRule.step(transition, late);
      case Mutation.ResumeSession _ -> Sessions.resume(transition);
      case Mutation.SetSessionMode wish -> Sessions.setMode(transition, wish.mode());
      case Mutation.IndexReferences _ -> ReferenceRule.backfill(transition);
      case Mutation.SaveWalk save -> WalkRule.save(transition, save);
      case Mutation.CountUsage _ -> UsageCountRule.advance(transition);
      case Mutation.Members wish -> MemberRule.change(transition, wish.change());
    };
  }
}
