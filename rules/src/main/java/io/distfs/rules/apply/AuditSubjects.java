package io.distfs.rules.apply;

import io.distfs.rules.query.AccessReader;
import io.distfs.rules.row.AuditSubject;
import io.distfs.rules.row.AuditSubject.Kind;
import io.distfs.rules.row.BackupTable;
import io.distfs.rules.row.ScopeField;
import io.distfs.rules.row.StoreTable;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.StorageChange;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.message.TrashChange;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.store.BackupNote;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Says which mutations are audited, and as what, by the state before them. File operations and the
 * leader's own upkeep are not. Neither is a registration that a machine repeats, which has no
 * session to make it happen once. No switch has a default: an undecided mutation must not compile.
 * Stateless.
 */
final class AuditSubjects {
  private AuditSubjects() {}

  static @Nullable AuditSubject of(Transition transition, Mutation mutation) {
    return switch (mutation) {
      case Mutation.Together _,
          Mutation.Redo _,
          Mutation.WriteData _,
          Mutation.MakeNode _,
          Mutation.Unlink _,
          Mutation.SetAttributes _,
          Mutation.AppendData _,
          Mutation.Rename _,
          Mutation.RemoveDirectory _,
          Mutation.Link _,
          Mutation.Claim _,
          Mutation.RenameWithWhiteout _,
          Mutation.MakeUnnamed _,
          Mutation.SetFlags _,
          Mutation.DropPrivileges _,
          Mutation.NoteReads _,
          Mutation.SetXattr _,
          Mutation.RemoveXattr _,
          Mutation.RelocateData _,
          Mutation.CloneRange _,
          Mutation.Allocate _,
          Mutation.PunchHole _,
          Mutation.CopyNodes _,
          Mutation.CopyAttributes _,
          Mutation.SetLock _,
          Mutation.UnlockOwner _,
          Mutation.Delegation _ ->
          null;
      case Mutation.OpenSession _,
          Mutation.OpenBoundSession _,
          Mutation.CloseSession _,
          Mutation.ExpireSession _,
          Mutation.ResumeSession _,
          Mutation.AdoptSession _,
          Mutation.SetSessionMode _,
          Mutation.GrantInodes _,
          Mutation.GrantBlocks _,
          Mutation.ReportHeld _,
          Mutation.TakeLeases _,
          Mutation.MarkStale _,
          Mutation.ExpireLeases _,
          Mutation.LateDelivery _,
          Mutation.NoRoom _,
          Mutation.NotYet _,
          Mutation.ReadOnly _ ->
          null;
      case Mutation.CollectOrphans _,
          Mutation.RaiseOrphanFloor _,
          Mutation.ReclaimDone _,
          Mutation.PlaceBlocks _,
          Mutation.GrantRepack _,
          Mutation.Repack _,
          Mutation.Pack _,
          Mutation.MergeBlocks _,
          Mutation.PurgeSnapshots _,
          Mutation.IndexLinks _,
          Mutation.IndexReferences _,
          Mutation.CountUsage _,
          Mutation.SaveWalk _,
          Mutation.SeatServer _ ->
          null;
      case Mutation.Denied denied ->
          denied.refused() == null ? null : of(transition, denied.refused());
      case Mutation.TakeSnapshot take ->
          ofSnapshot(transition, Kind.SNAPSHOT_CREATE, take.directory(), take.name());
      case Mutation.DeleteSnapshot delete ->
          ofSnapshot(transition, Kind.SNAPSHOT_DELETE, delete.directory(), delete.name());
      case Mutation.ChangeSettings change -> ofSettings(change);
      case Mutation.Trash(TrashChange change) -> ofTrash(change);
      case Mutation.Access(AccessChange change) -> ofAccess(transition, change);
      case Mutation.Members(MemberChange change) -> ofMembers(transition, change);
      case Mutation.Heal(HealingChange change) -> ofHealing(change);
      case Mutation.Storage(StorageChange change) -> ofStorage(transition, change);
      case Mutation.AdmitServer admit ->
          MemberRule.ofFolder(transition, admit.folder()) != null
              ? null
              : AuditSubject.named(
                  Kind.SERVER_REPLACE, admit.address().host(), admit.address().port());
      case Mutation.RaiseLevel raise -> AuditSubject.of(Kind.UPGRADE, raise.level());
    };
  }

  /** Scheduled and temporary snapshots would push everything else out. */
  private static @Nullable AuditSubject ofSnapshot(
      Transition transition, Kind kind, InodeId directory, @Nullable FileName name) {
    return name == null || !transition.hasSession()
        ? null
        : new AuditSubject(kind, directory.value(), ByteString.wrap(name.bytes()), List.of());
  }

  private static AuditSubject ofSettings(Mutation.ChangeSettings change) {
    SettingsOwner owner = change.owner();
    List<Long> numbers = new ArrayList<>(List.of((long) owner.kind().tag(), owner.id()));
    // By tag: the order of the enum is not part of any format.
    change.values().entrySet().stream()
        .sorted(Comparator.comparingInt(each -> each.getKey().tag()))
        .forEach(each -> numbers.addAll(List.of((long) each.getKey().tag(), each.getValue())));
    long directory = owner.kind() == SettingsOwner.Kind.DIRECTORY ? owner.id() : 0;
    return new AuditSubject(Kind.SETTINGS, directory, ByteString.EMPTY, numbers);
  }

  private static @Nullable AuditSubject ofTrash(TrashChange change) {
    return switch (change) {
      case TrashChange.Empty all -> AuditSubject.of(Kind.TRASH_EMPTY, all.olderThanSeconds());
      case TrashChange.EmptyPart part ->
          new AuditSubject(
              Kind.TRASH_EMPTY,
              part.directory().value(),
              ByteString.EMPTY,
              List.of(part.olderThanSeconds(), part.owner()));
      case TrashChange.Arrive _, TrashChange.Move _, TrashChange.Purge _, TrashChange.Emptied _ ->
          null;
    };
  }

  private static @Nullable AuditSubject ofAccess(Transition transition, AccessChange change) {
    return switch (change) {
      case AccessChange.MakeToken make ->
          AuditSubject.of(Kind.TOKEN_CREATE, make.role().number(), make.seconds(), make.uses());
      case AccessChange.MakeScopedToken make -> ofScopedToken(make.token(), make.scope());
      case AccessChange.RevokeToken revoke -> AuditSubject.of(Kind.TOKEN_REVOKE, revoke.number());
      case AccessChange.Enroll add -> ofMountKey(transition, add.key(), add.machine(), add.token());
      case AccessChange.AddMount add -> ofMountKey(transition, add.key(), add.machine(), 0);
      case AccessChange.SponsorMount add -> ofMountKey(transition, add.key(), add.machine(), 0);
      case AccessChange.AddServer add ->
          known(transition, add.key()) != null
              ? null
              : AuditSubject.named(Kind.SERVER_KEY_ADD, add.machine(), add.server().value());
      case AccessChange.RemoveKey remove -> {
        KnownKey key = known(transition, remove.key());
        yield key == null
            ? AuditSubject.of(Kind.KEY_REMOVE, 0)
            : AuditSubject.named(Kind.KEY_REMOVE, key.machine(), key.number());
      }
    };
  }

  private static AuditSubject ofScopedToken(AccessChange.MakeToken token, Scope scope) {
    List<Long> numbers =
        List.of((long) token.role().number(), token.seconds(), (long) token.uses());
    return new AuditSubject(
        Kind.TOKEN_CREATE, scope.root().value(), ScopeField.encode(scope), numbers);
  }

  private static @Nullable AuditSubject ofMountKey(
      Transition transition, KeyId key, String machine, int token) {
    return known(transition, key) != null
        ? null
        : AuditSubject.named(Kind.MOUNT_KEY_ADD, machine, token);
  }

  private static @Nullable AuditSubject ofMembers(Transition transition, MemberChange change) {
    return switch (change) {
      case MemberChange.Join join ->
          known(transition, join.key()) != null
              ? null
              : AuditSubject.named(
                  Kind.SERVER_JOIN,
                  join.machine(),
                  join.token() == null ? 0 : join.token().number(),
                  join.replaces() == null ? 0 : join.replaces().value());
      case MemberChange.Pair _ -> AuditSubject.of(Kind.SERVER_PAIR);
      case MemberChange.SetCopies set -> AuditSubject.of(Kind.SERVER_COPIES, set.copies());
      case MemberChange.Remove remove ->
          AuditSubject.of(Kind.SERVER_CANCEL_JOIN, remove.server().value());
      case MemberChange.Move _, MemberChange.NoteLogs _, MemberChange.KeepSessions _ -> null;
    };
  }

  private static @Nullable AuditSubject ofHealing(HealingChange change) {
    return switch (change) {
      case HealingChange.SetDraining set ->
          AuditSubject.of(Kind.SERVER_DRAIN, set.server().value(), set.draining() ? 1 : 0);
      case HealingChange.SetQuiet set ->
          AuditSubject.of(Kind.SERVER_QUIET, set.server().value(), set.seconds());
      case HealingChange.Leave leave -> AuditSubject.of(Kind.SERVER_REMOVE, leave.server().value());
      case HealingChange.UpdateReplicas _,
          HealingChange.MoveUploads _,
          HealingChange.MarkBad _,
          HealingChange.SetOut _,
          HealingChange.SetPlacement _,
          HealingChange.Retire _ ->
          null;
    };
  }

  private static @Nullable AuditSubject ofStorage(Transition transition, StorageChange change) {
    return switch (change) {
      case StoreChange.Put put -> {
        boolean isNew = new StoreTable(transition.transaction()).find(put.store().id()) == null;
        yield AuditSubject.named(
            isNew ? Kind.STORE_ADD : Kind.STORE_UPDATE, put.store().id().name());
      }
      case StoreChange.Remove(var store) -> AuditSubject.named(Kind.STORE_REMOVE, store.name());
      case StoreChange.Adopt(var store) -> AuditSubject.named(Kind.STORE_ADOPT, store.name());
      case StoreChange.KeyShown _ -> AuditSubject.of(Kind.STORE_KEY_SHOW);
      case StoreChange.ScheduleBackups schedule -> ofSettings(schedule.change());
      // As with snapshots, the deletions of a schedule would push everything else out.
      case StoreChange.DropBackup drop
          when new BackupTable(transition.transaction())
              .note(drop.id())
              .has(BackupNote.Fact.EXPIRED) ->
          null;
      case StoreChange.DropBackup drop ->
          AuditSubject.named(
              Kind.BACKUP_DELETE, drop.store().name(), drop.id().seconds(), drop.id().salt());
      case StorageChange.GrantMoves _,
          StorageChange.MoveBlocks _,
          StoreChange.Scrubbed _,
          StoreChange.Dequeue _,
          StoreChange.Mark _,
          StoreChange.Relink _,
          StoreChange.NoteBackups _,
          StoreChange.LockBackups _,
          StoreChange.RecordBackup _ ->
          null;
    };
  }

  private static @Nullable KnownKey known(Transition transition, KeyId key) {
    return new AccessReader(transition.transaction()).key(key);
  }
}
