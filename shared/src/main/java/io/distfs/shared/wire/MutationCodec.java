package io.distfs.shared.wire;

import io.distfs.shared.message.Mutation;

/**
 * Bytes of a mutation: one byte that says which, then its fields. The numbers stand in the
 * replicated log and never change. Stateless.
 */
public final class MutationCodec {
  private static final int MAKE_NODE = 1;
  private static final int UNLINK = 2;
  private static final int REMOVE_DIRECTORY = 3;
  private static final int RENAME = 4;
  private static final int LINK = 5;
  private static final int SET_ATTRIBUTES = 6;
  private static final int SET_XATTR = 7;
  private static final int REMOVE_XATTR = 8;
  private static final int WRITE_DATA = 9;
  private static final int RELOCATE_DATA = 10;
  private static final int PUNCH_HOLE = 11;
  private static final int OPEN_SESSION = 12;
  private static final int CLOSE_SESSION = 13;
  private static final int GRANT_INODES = 14;
  private static final int GRANT_BLOCKS = 15;
  private static final int REPORT_HELD = 16;
  private static final int EXPIRE_SESSION = 17;
  private static final int COLLECT_ORPHANS = 18;
  private static final int RECLAIM_DONE = 19;
  private static final int RAISE_ORPHAN_FLOOR = 78;
  private static final int LATE_DELIVERY = 79;
  private static final int EXPIRE_LEASES = 82;
  private static final int TAKE_INCOMPLETE_SNAPSHOT = 83;
  private static final int APPEND_DATA = 30;
  private static final int SET_LOCK = 40;
  private static final int UNLOCK_OWNER = 41;
  private static final int DELEGATION = 42;
  private static final int OPEN_BOUND_SESSION = 48;
  private static final int READ_ONLY = 49;
  private static final int DENIED = 84;
  private static final int OPEN_SCOPED_SESSION = 85;
  private static final int RENAME_WITH_WHITEOUT = 20;
  private static final int MAKE_UNNAMED = 21;
  private static final int DROP_PRIVILEGES = 22;
  private static final int ALLOCATE = 31;
  private static final int CLONE_RANGE = 32;
  private static final int MAKE_NODE_UNMASKED = 23;
  private static final int NOTE_READS = 24;
  private static final int DROP_PRIVILEGES_BY = 25;
  private static final int NO_ROOM = 26;
  private static final int NOT_YET = 27;
  private static final int GRANT_INODES_CLOSING = 28;
  private static final int SET_FLAGS = 29;
  private static final int CHANGE_SETTINGS = 33;
  private static final int TAKE_SNAPSHOT = 44;
  private static final int DELETE_SNAPSHOT = 45;
  private static final int PURGE_SNAPSHOTS = 46;
  private static final int INDEX_LINKS = 47;
  private static final int MERGE_BLOCKS = 34;
  private static final int RAISE_LEVEL = 50;
  private static final int PLACE_BLOCKS = 51;
  private static final int ADMIT_SERVER = 52;
  private static final int SEAT_SERVER = 53;
  private static final int ACCESS = 54;
  private static final int MEMBERS = 55;
  private static final int HEAL = 56;
  private static final int TRASH = 57;
  private static final int TAKE_LEASES = 60;
  private static final int TOGETHER = 61;
  private static final int CLAIM = 62;
  private static final int MARK_STALE = 63;
  private static final int COUNT_USAGE = 64;
  private static final int GRANT_REPACK = 70;
  private static final int REPACK = 71;
  private static final int PACK = 80;
  private static final int STORAGE = 81;
  private static final int SAVE_WALK = 90;
  private static final int INDEX_REFERENCES = 91;
  private static final int WRITE_DATA_IF_UNCHANGED = 92;
  private static final int COPY_NODES = 72;
  private static final int COPY_ATTRIBUTES = 73;
  private static final int UNLINK_IN_RUN = 74;
  private static final int REMOVE_DIRECTORY_IN_RUN = 75;
  private static final int SET_SESSION_MODE = 76;
  private static final int RESUME_SESSION = 77;

  private MutationCodec() {}

  /** Writes a mutation. */
  public static void write(WireWriter writer, Mutation mutation) {
    writer.u8(tagOf(mutation));
    switch (mutation) {
      case Mutation.MakeNode make -> NodeMutationCodec.write(writer, make);
      case Mutation.Unlink unlink -> NodeMutationCodec.write(writer, unlink);
      case Mutation.RemoveDirectory remove -> NodeMutationCodec.write(writer, remove);
      case Mutation.Rename rename -> NodeMutationCodec.write(writer, rename);
      case Mutation.Link link -> NodeMutationCodec.write(writer, link);
      case Mutation.SetAttributes set -> InodeMutationCodec.write(writer, set);
      case Mutation.SetXattr set -> InodeMutationCodec.write(writer, set);
      case Mutation.RemoveXattr remove -> InodeMutationCodec.write(writer, remove);
      case Mutation.WriteData write -> InodeMutationCodec.write(writer, write);
      case Mutation.AppendData append -> DataMutationCodec.write(writer, append);
      case Mutation.Allocate allocate -> DataMutationCodec.write(writer, allocate);
      case Mutation.CloneRange clone -> DataMutationCodec.write(writer, clone);
      case Mutation.GrantRepack _ -> {}
      case Mutation.Repack repack -> RepackCodec.write(writer, repack);
      case Mutation.SaveWalk save -> WalkCodec.write(writer, save);
      case Mutation.IndexReferences _ -> {}
      case Mutation.Pack pack -> RepackCodec.write(writer, pack);
      case Mutation.Storage storage -> MoveCodec.write(writer, storage.change());
      case Mutation.CopyNodes copy -> TreeCodec.write(writer, copy);
      case Mutation.CopyAttributes copy -> TreeCodec.write(writer, copy);
      case Mutation.RelocateData relocate -> InodeMutationCodec.write(writer, relocate);
      case Mutation.PunchHole punch -> InodeMutationCodec.write(writer, punch);
      case Mutation.OpenSession open -> SessionMutationCodec.write(writer, open);
      case Mutation.CloseSession _ -> {}
      case Mutation.GrantInodes grant -> SessionMutationCodec.write(writer, grant);
      case Mutation.GrantBlocks grant -> SessionMutationCodec.write(writer, grant);
      case Mutation.ReportHeld report -> SessionMutationCodec.write(writer, report);
      case Mutation.ExpireSession expire -> SessionMutationCodec.write(writer, expire);
      case Mutation.CollectOrphans collect -> SessionMutationCodec.write(writer, collect);
      case Mutation.ReclaimDone done -> SessionMutationCodec.write(writer, done);
      case Mutation.SetLock set -> LockCodec.write(writer, set);
      case Mutation.UnlockOwner unlock -> LockCodec.write(writer, unlock);
      case Mutation.Delegation delegation -> DelegationCodec.write(writer, delegation.change());
      case Mutation.RenameWithWhiteout rename -> NodeMutationCodec.write(writer, rename);
      case Mutation.MakeUnnamed make -> NodeMutationCodec.write(writer, make);
      case Mutation.MergeBlocks merge -> DataMutationCodec.writeMerges(writer, merge);
      case Mutation.ChangeSettings change -> SettingsCodec.write(writer, change);
      case Mutation.SetFlags set -> InodeMutationCodec.write(writer, set);
      case Mutation.DropPrivileges drop -> InodeMutationCodec.write(writer, drop);
      case Mutation.TakeSnapshot take -> SnapshotCodec.write(writer, take);
      case Mutation.DeleteSnapshot delete -> SnapshotCodec.write(writer, delete);
      case Mutation.PurgeSnapshots _, Mutation.IndexLinks _ -> {}
      case Mutation.NoteReads note -> InodeMutationCodec.write(writer, note);
      case Mutation.NoRoom _, Mutation.NotYet _, Mutation.ReadOnly _ -> {}
      case Mutation.Denied denied -> AuditCodec.write(writer, denied);
      case Mutation.OpenBoundSession bound -> SessionMutationCodec.write(writer, bound);
      case Mutation.RaiseLevel raise -> writer.u8(raise.level());
      case Mutation.Trash trash -> TrashCodec.write(writer, trash.change());
      case Mutation.Heal heal -> HealingCodec.write(writer, heal.change());
      case Mutation.PlaceBlocks place -> CopyCodec.write(writer, place);
      case Mutation.AdmitServer admit -> MemberCodec.write(writer, admit);
      case Mutation.SeatServer seat -> IdCodec.write(writer, seat.server());
      case Mutation.Access access -> AccessCodec.write(writer, access.change());
      case Mutation.TakeLeases take -> IdCodec.write(writer, take.session());
      case Mutation.RaiseOrphanFloor floor -> writer.u63("orphan sequence", floor.orphanSequence());
      case Mutation.LateDelivery late -> SessionMutationCodec.write(writer, late);
      case Mutation.ExpireLeases expire -> IdCodec.write(writer, expire.session());
      case Mutation.MarkStale mark -> SessionMutationCodec.write(writer, mark);
      case Mutation.CountUsage _ -> {}
      case Mutation.ResumeSession resume -> writer.uuid(resume.nonce());
      case Mutation.SetSessionMode set -> writer.u8(set.mode().tag());
      case Mutation.Together together -> TogetherCodec.write(writer, together);
      case Mutation.Claim claim -> TogetherCodec.write(writer, claim);
      case Mutation.Members members -> MemberCodec.write(writer, members.change());
    }
  }

  /** Reads a mutation. */
  public static Mutation read(WireReader reader) {
    return read(reader, reader.u8());
  }

  /** As {@link #read(WireReader)}, inside another mutation: nesting must end. */
  static Mutation readPart(WireReader reader) {
    int tag = reader.u8();
    if (tag == TOGETHER) {
      throw reader.unknown("part of a mutation", tag);
    }
    return read(reader, tag);
  }

  /** The same inside a refusal, which may itself be a part. */
  static Mutation readRefused(WireReader reader) {
    int tag = reader.u8();
    if (tag == TOGETHER || tag == DENIED) {
      throw reader.unknown("refused mutation", tag);
    }
    return read(reader, tag);
  }

  private static Mutation read(WireReader reader, int tag) {
    return switch (tag) {
      case MAKE_NODE -> NodeMutationCodec.readMakeNode(reader);
      case UNLINK -> NodeMutationCodec.readUnlink(reader, false);
      case UNLINK_IN_RUN -> NodeMutationCodec.readUnlink(reader, true);
      case REMOVE_DIRECTORY -> NodeMutationCodec.readRemoveDirectory(reader, false);
      case REMOVE_DIRECTORY_IN_RUN -> NodeMutationCodec.readRemoveDirectory(reader, true);
      case RESUME_SESSION -> new Mutation.ResumeSession(reader.uuid());
      case SET_SESSION_MODE -> SessionMutationCodec.readSetSessionMode(reader);
      case RENAME -> NodeMutationCodec.readRename(reader);
      case LINK -> NodeMutationCodec.readLink(reader);
      case SET_ATTRIBUTES -> InodeMutationCodec.readSetAttributes(reader);
      case SET_XATTR -> InodeMutationCodec.readSetXattr(reader);
      case REMOVE_XATTR -> InodeMutationCodec.readRemoveXattr(reader);
      case WRITE_DATA -> InodeMutationCodec.readWriteData(reader, false);
      case WRITE_DATA_IF_UNCHANGED -> InodeMutationCodec.readWriteData(reader, true);
      case APPEND_DATA -> DataMutationCodec.readAppendData(reader);
      case ALLOCATE -> DataMutationCodec.readAllocate(reader);
      case CLONE_RANGE -> DataMutationCodec.readCloneRange(reader);
      case GRANT_REPACK -> new Mutation.GrantRepack();
      case REPACK -> RepackCodec.readRepack(reader);
      case SAVE_WALK -> WalkCodec.readSave(reader);
      case INDEX_REFERENCES -> new Mutation.IndexReferences();
      case PACK -> RepackCodec.readPack(reader);
      case STORAGE -> new Mutation.Storage(MoveCodec.read(reader));
      case COPY_NODES -> TreeCodec.readNodes(reader);
      case COPY_ATTRIBUTES -> TreeCodec.readAttributes(reader);
      case RELOCATE_DATA -> InodeMutationCodec.readRelocateData(reader);
      case PUNCH_HOLE -> InodeMutationCodec.readPunchHole(reader);
      case OPEN_SESSION -> SessionMutationCodec.readOpenSession(reader);
      case OPEN_SCOPED_SESSION -> SessionMutationCodec.readOpenScopedSession(reader);
      case CLOSE_SESSION -> new Mutation.CloseSession();
      case GRANT_INODES -> SessionMutationCodec.readGrantInodes(reader, false);
      case GRANT_BLOCKS -> SessionMutationCodec.readGrantBlocks(reader);
      case REPORT_HELD -> SessionMutationCodec.readReportHeld(reader);
      case EXPIRE_SESSION -> SessionMutationCodec.readExpireSession(reader);
      case COLLECT_ORPHANS -> SessionMutationCodec.readCollectOrphans(reader);
      case RECLAIM_DONE -> SessionMutationCodec.readReclaimDone(reader);
      case SET_LOCK -> LockCodec.readSetLock(reader);
      case UNLOCK_OWNER -> LockCodec.readUnlockOwner(reader);
      case DELEGATION -> new Mutation.Delegation(DelegationCodec.read(reader));
      case RENAME_WITH_WHITEOUT -> NodeMutationCodec.readRenameWithWhiteout(reader);
      case MAKE_UNNAMED -> NodeMutationCodec.readMakeUnnamed(reader);
      case MAKE_NODE_UNMASKED -> NodeMutationCodec.readMakeNodeUnmasked(reader);
      case DROP_PRIVILEGES -> new Mutation.DropPrivileges(IdCodec.readInode(reader), null);
      case DROP_PRIVILEGES_BY -> InodeMutationCodec.readDropPrivilegesBy(reader);
      case NOTE_READS -> InodeMutationCodec.readNoteReads(reader);
      case NO_ROOM -> new Mutation.NoRoom();
      case TAKE_INCOMPLETE_SNAPSHOT -> SnapshotCodec.readIncompleteTake(reader);
      case TAKE_SNAPSHOT -> SnapshotCodec.readTake(reader);
      case DELETE_SNAPSHOT -> SnapshotCodec.readDelete(reader);
      case PURGE_SNAPSHOTS -> new Mutation.PurgeSnapshots();
      case INDEX_LINKS -> new Mutation.IndexLinks();
      case NOT_YET -> new Mutation.NotYet();
      case READ_ONLY -> new Mutation.ReadOnly();
      case DENIED -> AuditCodec.readDenied(reader);
      case OPEN_BOUND_SESSION -> SessionMutationCodec.readOpenBoundSession(reader);
      case GRANT_INODES_CLOSING -> SessionMutationCodec.readGrantInodes(reader, true);
      case MERGE_BLOCKS -> DataMutationCodec.readMerges(reader);
      case CHANGE_SETTINGS -> SettingsCodec.readChange(reader);
      case SET_FLAGS -> InodeMutationCodec.readSetFlags(reader);
      case RAISE_LEVEL -> new Mutation.RaiseLevel(reader.u8());
      case TRASH -> new Mutation.Trash(TrashCodec.read(reader));
      case HEAL -> new Mutation.Heal(HealingCodec.readChange(reader));
      case PLACE_BLOCKS -> CopyCodec.readPlaceBlocks(reader);
      case ADMIT_SERVER -> MemberCodec.readAdmitServer(reader);
      case SEAT_SERVER -> new Mutation.SeatServer(IdCodec.readServer(reader));
      case ACCESS -> new Mutation.Access(AccessCodec.readChange(reader));
      case TOGETHER -> TogetherCodec.read(reader);
      case CLAIM -> TogetherCodec.readClaim(reader);
      case TAKE_LEASES -> new Mutation.TakeLeases(IdCodec.readSession(reader));
      case RAISE_ORPHAN_FLOOR -> new Mutation.RaiseOrphanFloor(reader.u63("orphan sequence"));
      case LATE_DELIVERY -> SessionMutationCodec.readLateDelivery(reader);
      case EXPIRE_LEASES -> new Mutation.ExpireLeases(IdCodec.readSession(reader));
      case MARK_STALE -> SessionMutationCodec.readMarkStale(reader);
      case COUNT_USAGE -> new Mutation.CountUsage();
      case MEMBERS -> new Mutation.Members(MemberCodec.readChange(reader));
      default -> throw reader.unknown("mutation", tag);
    };
  }

  private static int tagOf(Mutation mutation) {
    return switch (mutation) {
      case Mutation.MakeNode make -> make.umask() == 0 ? MAKE_NODE : MAKE_NODE_UNMASKED;
      case Mutation.Unlink unlink -> unlink.run() == 0 ? UNLINK : UNLINK_IN_RUN;
      case Mutation.RemoveDirectory remove ->
          remove.run() == 0 ? REMOVE_DIRECTORY : REMOVE_DIRECTORY_IN_RUN;
      case Mutation.ResumeSession _ -> RESUME_SESSION;
      case Mutation.SetSessionMode _ -> SET_SESSION_MODE;
      case Mutation.Rename _ -> RENAME;
      case Mutation.Link _ -> LINK;
      case Mutation.SetAttributes _ -> SET_ATTRIBUTES;
      case Mutation.SetXattr _ -> SET_XATTR;
      case Mutation.RemoveXattr _ -> REMOVE_XATTR;
      case Mutation.WriteData write ->
          write.replaces() == null ? WRITE_DATA : WRITE_DATA_IF_UNCHANGED;
      case Mutation.AppendData _ -> APPEND_DATA;
      case Mutation.Allocate _ -> ALLOCATE;
      case Mutation.CloneRange _ -> CLONE_RANGE;
      case Mutation.GrantRepack _ -> GRANT_REPACK;
      case Mutation.Repack _ -> REPACK;
      case Mutation.SaveWalk _ -> SAVE_WALK;
      case Mutation.IndexReferences _ -> INDEX_REFERENCES;
      case Mutation.Pack _ -> PACK;
      case Mutation.Storage _ -> STORAGE;
      case Mutation.CopyNodes _ -> COPY_NODES;
      case Mutation.CopyAttributes _ -> COPY_ATTRIBUTES;
      case Mutation.RelocateData _ -> RELOCATE_DATA;
      case Mutation.PunchHole _ -> PUNCH_HOLE;
      case Mutation.OpenSession open -> open.scope() == null ? OPEN_SESSION : OPEN_SCOPED_SESSION;
      case Mutation.CloseSession _ -> CLOSE_SESSION;
      case Mutation.GrantInodes grant -> grant.closesOldest() ? GRANT_INODES_CLOSING : GRANT_INODES;
      case Mutation.GrantBlocks _ -> GRANT_BLOCKS;
      case Mutation.ReportHeld _ -> REPORT_HELD;
      case Mutation.ExpireSession _ -> EXPIRE_SESSION;
      case Mutation.CollectOrphans _ -> COLLECT_ORPHANS;
      case Mutation.ReclaimDone _ -> RECLAIM_DONE;
      case Mutation.SetLock _ -> SET_LOCK;
      case Mutation.UnlockOwner _ -> UNLOCK_OWNER;
      case Mutation.Delegation _ -> DELEGATION;
      case Mutation.TakeSnapshot take ->
          take.unflushed().isEmpty() ? TAKE_SNAPSHOT : TAKE_INCOMPLETE_SNAPSHOT;
      case Mutation.DeleteSnapshot _ -> DELETE_SNAPSHOT;
      case Mutation.PurgeSnapshots _ -> PURGE_SNAPSHOTS;
      case Mutation.IndexLinks _ -> INDEX_LINKS;
      case Mutation.RenameWithWhiteout _ -> RENAME_WITH_WHITEOUT;
      case Mutation.MakeUnnamed _ -> MAKE_UNNAMED;
      case Mutation.MergeBlocks _ -> MERGE_BLOCKS;
      case Mutation.ChangeSettings _ -> CHANGE_SETTINGS;
      case Mutation.SetFlags _ -> SET_FLAGS;
      case Mutation.DropPrivileges drop ->
          drop.writer() == null ? DROP_PRIVILEGES : DROP_PRIVILEGES_BY;
      case Mutation.NoteReads _ -> NOTE_READS;
      case Mutation.NoRoom _ -> NO_ROOM;
      case Mutation.NotYet _ -> NOT_YET;
      case Mutation.ReadOnly _ -> READ_ONLY;
      case Mutation.Denied _ -> DENIED;
      case Mutation.OpenBoundSession _ -> OPEN_BOUND_SESSION;
      case Mutation.RaiseLevel _ -> RAISE_LEVEL;
      case Mutation.Trash _ -> TRASH;
      case Mutation.Heal _ -> HEAL;
      case Mutation.PlaceBlocks _ -> PLACE_BLOCKS;
      case Mutation.AdmitServer _ -> ADMIT_SERVER;
      case Mutation.SeatServer _ -> SEAT_SERVER;
      case Mutation.Access _ -> ACCESS;
      case Mutation.TakeLeases _ -> TAKE_LEASES;
      case Mutation.RaiseOrphanFloor _ -> RAISE_ORPHAN_FLOOR;
      case Mutation.LateDelivery _ -> LATE_DELIVERY;
      case Mutation.ExpireLeases _ -> EXPIRE_LEASES;
      case Mutation.MarkStale _ -> MARK_STALE;
      case Mutation.CountUsage _ -> COUNT_USAGE;
      case Mutation.Together _ -> TOGETHER;
      case Mutation.Claim _ -> CLAIM;
      case Mutation.Members _ -> MEMBERS;
    };
  }
}
