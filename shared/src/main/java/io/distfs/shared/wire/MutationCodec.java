package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.byTag;
import static io.distfs.shared.wire.Codecs.bytes32;
import static io.distfs.shared.wire.IdCodec.SERVER;

import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Mutation.Access;
import io.distfs.shared.message.Mutation.Heal;
import io.distfs.shared.message.Mutation.Members;
import io.distfs.shared.message.Mutation.RaiseLevel;
import io.distfs.shared.message.Mutation.SaveWalk;
import io.distfs.shared.message.Mutation.SeatServer;
import io.distfs.shared.message.Mutation.Storage;
import io.distfs.shared.message.Mutation.Trash;
import io.distfs.shared.message.Walk;
import java.util.Set;

/** Bytes of a mutation. The tags stand in the replicated log, and never change. Stateless. */
public final class MutationCodec {
  static final Union<Mutation> MUTATION =
      Union.of("mutation", Mutation.class)
          .add(1, Mutation.MakeNode.class, NodeMutationCodec.makeNode(false))
          .add(2, Mutation.Unlink.class, NodeMutationCodec.unlink(false))
          .add(3, Mutation.RemoveDirectory.class, NodeMutationCodec.removeDirectory(false))
          .add(4, Mutation.Rename.class, NodeMutationCodec::rename)
          .add(5, Mutation.Link.class, NodeMutationCodec::link)
          .add(6, Mutation.SetAttributes.class, InodeMutationCodec::setAttributes)
          .add(7, Mutation.SetXattr.class, InodeMutationCodec::setXattr)
          .add(8, Mutation.RemoveXattr.class, InodeMutationCodec::removeXattr)
          .add(9, Mutation.WriteData.class, DataMutationCodec.writeData(false))
          .add(10, Mutation.RelocateData.class, DataMutationCodec::relocateData)
          .add(11, Mutation.PunchHole.class, DataMutationCodec::punchHole)
          .add(12, Mutation.OpenSession.class, SessionMutationCodec.openSession(false))
          .add(13, Mutation.CloseSession.class, _ -> new Mutation.CloseSession())
          .add(14, Mutation.GrantInodes.class, SessionMutationCodec.grantInodes(false))
          .add(15, Mutation.GrantBlocks.class, SessionMutationCodec::grantBlocks)
          .add(16, Mutation.ReportHeld.class, SessionMutationCodec::reportHeld)
          .add(17, Mutation.ExpireSession.class, SessionMutationCodec.expireSession(false))
          .add(18, Mutation.CollectOrphans.class, SessionMutationCodec::collectOrphans)
          .add(19, Mutation.ReclaimDone.class, SessionMutationCodec::reclaimDone)
          .add(20, Mutation.RenameWithWhiteout.class, NodeMutationCodec::renameWithWhiteout)
          .add(21, Mutation.MakeUnnamed.class, NodeMutationCodec::makeUnnamed)
          .add(22, Mutation.DropPrivileges.class, InodeMutationCodec.dropPrivileges(false))
          .addIf(
              23,
              Mutation.MakeNode.class,
              make -> make.umask() != 0,
              NodeMutationCodec.makeNode(true))
          .add(24, Mutation.NoteReads.class, InodeMutationCodec::noteReads)
          .addIf(
              25,
              Mutation.DropPrivileges.class,
              drop -> drop.writer() != null,
              InodeMutationCodec.dropPrivileges(true))
          .add(26, Mutation.NoRoom.class, _ -> new Mutation.NoRoom())
          .add(27, Mutation.NotYet.class, _ -> new Mutation.NotYet())
          .addIf(
              28,
              Mutation.GrantInodes.class,
              Mutation.GrantInodes::closesOldest,
              SessionMutationCodec.grantInodes(true))
          .add(29, Mutation.SetFlags.class, InodeMutationCodec::setFlags)
          .add(30, Mutation.AppendData.class, DataMutationCodec::appendData)
          .add(31, Mutation.Allocate.class, DataMutationCodec::allocate)
          .add(32, Mutation.CloneRange.class, DataMutationCodec::cloneRange)
          .add(33, Mutation.ChangeSettings.class, SettingsCodec::change)
          .add(34, Mutation.MergeBlocks.class, DataMutationCodec::mergeBlocks)
          .add(40, Mutation.SetLock.class, LockCodec::setLock)
          .add(41, Mutation.UnlockOwner.class, LockCodec::unlockOwner)
          .add(42, Mutation.Delegation.class, DelegationCodec::delegation)
          .add(44, Mutation.TakeSnapshot.class, SnapshotCodec.take(false))
          .add(45, Mutation.DeleteSnapshot.class, SnapshotCodec::delete)
          .add(46, Mutation.PurgeSnapshots.class, _ -> new Mutation.PurgeSnapshots())
          .add(47, Mutation.IndexLinks.class, _ -> new Mutation.IndexLinks())
          .add(48, Mutation.OpenBoundSession.class, SessionMutationCodec::openBoundSession)
          .add(49, Mutation.ReadOnly.class, _ -> new Mutation.ReadOnly())
          .add(50, RaiseLevel.class, io -> new RaiseLevel(io.u8(RaiseLevel::level)))
          .add(51, Mutation.PlaceBlocks.class, CopyCodec::placeBlocks)
          .add(52, Mutation.AdmitServer.class, MemberCodec::admitServer)
          .add(53, SeatServer.class, io -> new SeatServer(io.field(SERVER, SeatServer::server)))
          .add(54, Access.class, io -> new Access(io.field(AccessCodec.CHANGE, Access::change)))
          .add(55, Members.class, io -> new Members(io.field(MemberCodec.CHANGE, Members::change)))
          .add(56, Heal.class, io -> new Heal(io.field(HealingCodec.CHANGE, Heal::change)))
          .add(57, Trash.class, io -> new Trash(io.field(TrashCodec.CHANGE, Trash::change)))
          .add(60, Mutation.TakeLeases.class, SessionMutationCodec::takeLeases)
          .add(61, Mutation.Together.class, TogetherCodec.TOGETHER)
          .add(62, Mutation.Claim.class, TogetherCodec::claim)
          .add(63, Mutation.MarkStale.class, SessionMutationCodec::markStale)
          .add(64, Mutation.CountUsage.class, _ -> new Mutation.CountUsage())
          .add(70, Mutation.GrantRepack.class, _ -> new Mutation.GrantRepack())
          .add(71, Mutation.Repack.class, RepackCodec::repack)
          .add(72, Mutation.CopyNodes.class, TreeCodec::copyNodes)
          .add(73, Mutation.CopyAttributes.class, TreeCodec::copyAttributes)
          .addIf(
              74,
              Mutation.Unlink.class,
              unlink -> unlink.run() != 0,
              NodeMutationCodec.unlink(true))
          .addIf(
              75,
              Mutation.RemoveDirectory.class,
              remove -> remove.run() != 0,
              NodeMutationCodec.removeDirectory(true))
          .add(76, Mutation.SetSessionMode.class, SessionMutationCodec::setSessionMode)
          .add(77, Mutation.ResumeSession.class, SessionMutationCodec::resumeSession)
          .add(78, Mutation.RaiseOrphanFloor.class, SessionMutationCodec::raiseOrphanFloor)
          .add(79, Mutation.LateDelivery.class, SessionMutationCodec::lateDelivery)
          .add(80, Mutation.Pack.class, RepackCodec::pack)
          .add(
              81,
              Storage.class,
              io -> new Storage(io.field(StoreChangeCodec.CHANGE, Storage::change)))
          .add(82, Mutation.ExpireLeases.class, SessionMutationCodec::expireLeases)
          .addIf(
              83,
              Mutation.TakeSnapshot.class,
              take -> !take.unflushed().isEmpty(),
              SnapshotCodec.take(true))
          .add(84, Mutation.Denied.class, AuditCodec::denied)
          .addIf(
              85,
              Mutation.OpenSession.class,
              open -> open.scope() != null,
              SessionMutationCodec.openSession(true))
          .add(90, SaveWalk.class, MutationCodec::saveWalk)
          .add(91, Mutation.IndexReferences.class, _ -> new Mutation.IndexReferences())
          .addIf(
              92,
              Mutation.WriteData.class,
              write -> write.replaces() != null,
              DataMutationCodec.writeData(true))
          .add(93, Mutation.AdoptSession.class, SessionMutationCodec::adoptSession)
          .add(94, Mutation.Redo.class, TogetherCodec::redo)
          .addIf(
              95,
              Mutation.ExpireSession.class,
              Mutation.ExpireSession::evicted,
              SessionMutationCodec.expireSession(true))
          .build();

  public static final Codec<Mutation> PART =
      MUTATION.except("part of a mutation", Set.of(Mutation.Together.class, Mutation.Redo.class));

  /** What a refusal holds. The refusal may itself be a part. */
  static final Codec<Mutation> REFUSED =
      MUTATION.except(
          "refused mutation",
          Set.of(Mutation.Together.class, Mutation.Redo.class, Mutation.Denied.class));

  private MutationCodec() {}

  private static SaveWalk saveWalk(FieldIo<SaveWalk> io) {
    return new SaveWalk(
        io.field(byTag("walk", Walk::tag, Walk::ofTag), SaveWalk::walk),
        io.flag("complete", SaveWalk::complete),
        io.field(bytes32("state of a walk", Walk.STATE_BYTES_MAX), SaveWalk::state));
  }
}
