package io.distfs.shared.wire;

import static io.distfs.shared.wire.Values.BLOCK;
import static io.distfs.shared.wire.Values.DIRECTORY_ID;
import static io.distfs.shared.wire.Values.EXTENT;
import static io.distfs.shared.wire.Values.FILE_ID;
import static io.distfs.shared.wire.Values.INFO;
import static io.distfs.shared.wire.Values.INLINE;
import static io.distfs.shared.wire.Values.KEY;
import static io.distfs.shared.wire.Values.LOCK;
import static io.distfs.shared.wire.Values.NAME;
import static io.distfs.shared.wire.Values.NEW_YEAR;
import static io.distfs.shared.wire.Values.NONCE;
import static io.distfs.shared.wire.Values.ODD_NAME;
import static io.distfs.shared.wire.Values.USER;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.AttributeChange.TimeChange;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.Token;
import io.distfs.shared.key.UserMapping;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.BlockMerge;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.InodeVersion;
import io.distfs.shared.message.IssuedToken;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.PackRange;
import io.distfs.shared.message.SessionMode;
import io.distfs.shared.message.TrashChange;
import io.distfs.shared.message.Walk;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** One of every mutation. */
public final class MutationSamples {
  private MutationSamples() {}

  public static Map<String, Mutation> all() {
    Map<String, Mutation> all = new LinkedHashMap<>();
    names(all);
    inodes(all);
    data(all);
    sessions(all);
    locks(all);
    access(all);
    return all;
  }

  private static void names(Map<String, Mutation> all) {
    all.put(
        "make-node",
        new Mutation.MakeNode(
            DIRECTORY_ID, NAME, FILE_ID, 0100644, 0, ByteString.EMPTY, USER, true));
    all.put(
        "make-node-symlink",
        new Mutation.MakeNode(
            DIRECTORY_ID,
            ODD_NAME,
            FILE_ID,
            0120777,
            0,
            ByteString.of("../x"),
            Credentials.ROOT,
            false));
    all.put(
        "make-node-unmasked",
        new Mutation.MakeNode(
            DIRECTORY_ID, NAME, FILE_ID, 0100666, 0, ByteString.EMPTY, USER, true, 027));
    all.put("unlink", new Mutation.Unlink(DIRECTORY_ID, NAME, USER));
    all.put("remove-directory", new Mutation.RemoveDirectory(DIRECTORY_ID, NAME, USER));
    all.put(
        "rename",
        new Mutation.Rename(
            DIRECTORY_ID, NAME, FILE_ID, ODD_NAME, Mutation.Rename.EXCHANGE, Credentials.ROOT));
    all.put("link", new Mutation.Link(FILE_ID, DIRECTORY_ID, NAME, USER));
    all.put(
        "rename-with-whiteout",
        new Mutation.RenameWithWhiteout(
            DIRECTORY_ID,
            NAME,
            DIRECTORY_ID,
            ODD_NAME,
            FILE_ID,
            Mutation.Rename.NO_REPLACE,
            Credentials.ROOT));
    all.put("make-unnamed", new Mutation.MakeUnnamed(DIRECTORY_ID, FILE_ID, 0666, 022, USER, true));
  }

  private static void inodes(Map<String, Mutation> all) {
    all.put(
        "set-attributes",
        new Mutation.SetAttributes(
            FILE_ID,
            new AttributeChange(
                0640, 7, 8, 4096L, new TimeChange.Now(), new TimeChange.At(NEW_YEAR)),
            USER));
    all.put(
        "set-attributes-nothing",
        new Mutation.SetAttributes(
            FILE_ID, new AttributeChange(null, null, null, null, null, null), Credentials.ROOT));
    all.put(
        "set-attributes-if-named",
        new Mutation.SetAttributes(FILE_ID, AttributeChange.ofSize(0).requiringName(), USER));
    all.put("set-flags", new Mutation.SetFlags(FILE_ID, 0x30, Credentials.ROOT));
    all.put("drop-privileges", new Mutation.DropPrivileges(FILE_ID, null));
    all.put(
        "drop-privileges-by",
        new Mutation.DropPrivileges(FILE_ID, new Credentials(1000, 100, List.of(4, 27))));
    all.put(
        "note-reads",
        new Mutation.NoteReads(
            List.of(
                new Mutation.NoteReads.Read(FILE_ID, NEW_YEAR),
                new Mutation.NoteReads.Read(DIRECTORY_ID, new Timestamp(-1, 999_999_999)))));
    all.put(
        "set-xattr",
        new Mutation.SetXattr(
            FILE_ID, ByteString.of("user.k"), ByteString.of("v"), 1, Credentials.ROOT));
    all.put(
        "remove-xattr",
        new Mutation.RemoveXattr(FILE_ID, ByteString.of("user.k"), Credentials.ROOT));
  }

  private static void data(Map<String, Mutation> all) {
    all.put(
        "write-data",
        new Mutation.WriteData(FILE_ID, List.of(INLINE, EXTENT), List.of(INFO), NEW_YEAR));
    all.put(
        "write-data-if-unchanged",
        new Mutation.WriteData(FILE_ID, List.of(INLINE), List.of(), NEW_YEAR, 0x0102030405060708L));
    all.put("append-data", new Mutation.AppendData(FILE_ID, List.of(INLINE), List.of(), NEW_YEAR));
    all.put("allocate", new Mutation.Allocate(FILE_ID, 17, 4096, 65_536, 1L << 30, NEW_YEAR));
    all.put(
        "clone-range",
        new Mutation.CloneRange(FILE_ID, 4096, DIRECTORY_ID, 8192, 65_536, NEW_YEAR));
    all.put("relocate-data", new Mutation.RelocateData(FILE_ID, 7, List.of(EXTENT), List.of(INFO)));
    all.put("punch-hole", new Mutation.PunchHole(FILE_ID, 4096, 65_536, NEW_YEAR));
  }

  private static void sessions(Map<String, Mutation> all) {
    all.put("open-session", new Mutation.OpenSession(NONCE, ByteString.of("host:/mnt")));
    all.put("close-session", new Mutation.CloseSession());
    all.put("grant-inodes", new Mutation.GrantInodes(1024));
    all.put("grant-inodes-closing", new Mutation.GrantInodes(1024, true));
    all.put("grant-blocks", new Mutation.GrantBlocks(256, 0x4000));
    all.put("report-held", new Mutation.ReportHeld(17, List.of(DIRECTORY_ID, FILE_ID)));
    all.put("expire-session", new Mutation.ExpireSession(new SessionId(5)));
    all.put("collect-orphans", new Mutation.CollectOrphans(4096));
    all.put("no-room", new Mutation.NoRoom());
    all.put("take-snapshot", new Mutation.TakeSnapshot(DIRECTORY_ID, NAME));
    all.put("take-temporary-snapshot", new Mutation.TakeSnapshot(DIRECTORY_ID, null));
    all.put("delete-snapshot", new Mutation.DeleteSnapshot(DIRECTORY_ID, NAME));
    all.put("purge-snapshots", new Mutation.PurgeSnapshots());
    all.put("index-links", new Mutation.IndexLinks());
    all.put("not-yet", new Mutation.NotYet());
    all.put("read-only", new Mutation.ReadOnly());
    all.put(
        "open-bound-session",
        new Mutation.OpenBoundSession(
            new Mutation.OpenSession(new UUID(0, 0), ByteString.of("c")),
            new KeyId(ByteString.of("k".repeat(KeyId.BYTES)))));
    HealingSamples.changes().forEach((name, change) -> all.put(name, new Mutation.Heal(change)));
    all.put(
        "change-settings",
        new Mutation.ChangeSettings(
            SettingsOwner.of(new InodeId(34)),
            Map.of(Setting.COMPRESSION, 1L, Setting.TRASH, Setting.INHERIT)));
    all.put(
        "merge-blocks",
        new Mutation.MergeBlocks(
            List.of(new BlockMerge(new BlockId(9), new BlockId(8), 2, List.of(new ServerId(3))))));
    List<InodeId> trash = List.of(new InodeId(9));
    all.put(
        "trash-move", new Mutation.Trash(new TrashChange.Move(List.of(new InodeId(34)), trash)));
    TrashChange.Item purged =
        new TrashChange.Item(new InodeId(9), FileName.of("a"), new InodeId(34));
    all.put("trash-purge", new Mutation.Trash(new TrashChange.Purge(List.of(purged), trash)));
    all.put(
        "trash-arrive",
        new Mutation.Trash(
            new TrashChange.Arrive(
                List.of(new TrashChange.Step(TrashChange.Step.Kind.GATHER, new InodeId(8), 5, 34)),
                trash,
                List.of(new Footprint.Entry(new InodeId(9), FileName.of("a"))))));
    all.put(
        "trash-empty-part",
        new Mutation.Trash(new TrashChange.EmptyPart(60, new InodeId(9), 1000)));
    all.put(
        "unlink-in-run",
        new Mutation.Unlink(new InodeId(9), FileName.of("a"), Credentials.ROOT, 5));
    all.put(
        "remove-directory-in-run",
        new Mutation.RemoveDirectory(new InodeId(9), FileName.of("a"), Credentials.ROOT, 5, 6));
    all.put("resume-session", new Mutation.ResumeSession(new UUID(0, 0)));
    all.put("adopt-session", new Mutation.AdoptSession(new SessionId(6), new UUID(1, 2)));
    all.put("evict-session", new Mutation.ExpireSession(new SessionId(6), true));
    all.put(
        "redo",
        new Mutation.Redo(
            List.of(
                new Mutation.Redo.Step(
                    NEW_YEAR,
                    new Mutation.Unlink(DIRECTORY_ID, NAME, USER),
                    List.of(
                        new InodeVersion(new InodeId(9), 3),
                        new InodeVersion(new InodeId(10), Mutation.Redo.ANY_VERSION))))));
    all.put("set-session-mode", new Mutation.SetSessionMode(SessionMode.RESTORING));
    all.put("trash-empty", new Mutation.Trash(new TrashChange.Empty(60)));
    all.put("trash-emptied", new Mutation.Trash(new TrashChange.Emptied(3)));
    all.put("raise-level", new Mutation.RaiseLevel(3));
    all.put(
        "place-blocks",
        new Mutation.PlaceBlocks(
            List.of(
                new Mutation.Placement(
                    BLOCK,
                    List.of(new ServerId(1), new ServerId(4)),
                    List.of(new ServerId(1), new ServerId(2))))));
    all.put("admit-server", new Mutation.AdmitServer(NONCE, new HostPort("127.0.0.1", 7403)));
    all.put(
        "copy-nodes",
        new Mutation.CopyNodes(
            List.of(
                new Mutation.CopyNodes.Node(new InodeId(34), new InodeId(35), FileName.of("a")))));
    all.put(
        "copy-attributes",
        new Mutation.CopyAttributes(
            List.of(new Mutation.CopyAttributes.Pair(new InodeId(34), new InodeId(35)))));
    all.put("grant-repack", new Mutation.GrantRepack());
    all.put(
        "repack",
        new Mutation.Repack(
            new InodeId(34),
            new BlockInfo(new BlockId(9), 4096, 0x1234_5678, List.of(new ServerId(2)), 1),
            List.of(new Extent(65_536, 4096, new BlockId(7), 8192))));
    all.put(
        "pack",
        new Mutation.Pack(
            new BlockInfo(new BlockId(9), 4196, 0x1234_5678, List.of(new ServerId(2)), 1),
            List.of(
                new PackRange.Stored(
                    new InodeId(34), new Extent(65_536, 4096, new BlockId(7), 8192), 0),
                new PackRange.Inline(new InodeId(35), 3, 16, 100, 4096))));
    StorageSamples.changes().forEach((name, change) -> all.put(name, new Mutation.Storage(change)));
    all.put("claim", new Mutation.Claim(List.of(new InodeVersion(new InodeId(34), 9))));
    all.put("take-leases", new Mutation.TakeLeases(new SessionId(6)));
    all.put("count-usage", new Mutation.CountUsage());
    all.put("index-references", new Mutation.IndexReferences());
    all.put("save-walk", new Mutation.SaveWalk(Walk.COMPACTION, true, ByteString.of("ab")));
    InodeId delegated = new InodeId(9);
    FileLock held = new FileLock(FileLock.Kind.RECORD, FileLock.Mode.SHARED, 1, 2, 3, 4);
    all.put(
        "acquire-delegation",
        new Mutation.Delegation(new DelegationChange.Acquire(delegated, 7, List.of())));
    all.put(
        "return-delegation",
        new Mutation.Delegation(new DelegationChange.Return(delegated, 7, List.of(held))));
    all.put("revoke-delegation", new Mutation.Delegation(new DelegationChange.Revoke(delegated)));
    all.put(
        "surrender-delegation",
        new Mutation.Delegation(
            new DelegationChange.Surrender(delegated, 7, new SessionId(6), true)));
    all.put("raise-orphan-floor", new Mutation.RaiseOrphanFloor(17));
    all.put(
        "late-delivery",
        new Mutation.LateDelivery(
            Mutation.LateDelivery.Step.READ,
            new SessionId(6),
            List.of(SessionId.SYSTEM, new SessionId(7))));
    all.put(
        "denied",
        new Mutation.Denied(
            Errno.EROFS, new Mutation.DeleteSnapshot(new InodeId(17), FileName.of("a.txt"))));
    all.put("denied-unaudited", new Mutation.Denied(Errno.ESTALE, null));
    all.put(
        "open-scoped-session",
        new Mutation.OpenSession(
            Values.NONCE,
            ByteString.of("x"),
            new Scope(Values.DIRECTORY_ID, Set.of(), new UserMapping.User(Values.USER))));
    all.put(
        "make-scoped-token",
        new Mutation.Access(
            new AccessChange.MakeScopedToken(
                new AccessChange.MakeToken(Values.KEY.sha256(), Token.Role.MOUNT, 3600, 5),
                Values.SCOPE,
                Values.KEY.sha256())));
    all.put("expire-leases", new Mutation.ExpireLeases(new SessionId(6)));
    all.put(
        "take-incomplete-snapshot",
        new Mutation.TakeSnapshot(
            InodeId.ROOT,
            NAME,
            List.of(new AwaitedMount(new SessionId(6), ByteString.of("host:/mnt"), 21_000))));
    all.put(
        "move-uploads",
        new Mutation.Heal(
            new HealingChange.MoveUploads(
                new ServerId(1),
                4,
                List.of(
                    new HealingChange.Upload(
                        new SessionId(6), new BlockId(9), List.of(new ServerId(2)))))));
    all.put("mark-stale", new Mutation.MarkStale(new SessionId(6), 9));
    all.put(
        "together",
        new Mutation.Together(
            List.of(
                new Mutation.Together.Part(
                    NEW_YEAR, new Mutation.Unlink(DIRECTORY_ID, NAME, USER))),
            true,
            List.of(66L)));
    all.put("seat-server", new Mutation.SeatServer(new ServerId(4)));
    all.put("reclaim-done", new Mutation.ReclaimDone(new ServerId(2), 99));
  }

  private static void access(Map<String, Mutation> all) {
    ByteString hash = KEY.sha256();
    Map<String, AccessChange> changes =
        Map.of(
            "make-token",
            new AccessChange.MakeToken(hash, Token.Role.MOUNT, 3600, IssuedToken.ANY_NUMBER),
            "revoke-token",
            new AccessChange.RevokeToken(7),
            "enroll",
            new AccessChange.Enroll(7, hash, KEY, "x"),
            "add-server",
            new AccessChange.AddServer(KEY, new ServerId(3), new HostPort("c", 7400), "c"),
            "add-mount",
            new AccessChange.AddMount(KEY, "x"),
            "sponsor-mount",
            new AccessChange.SponsorMount(KEY, "x", new ServerId(3)),
            "remove-key",
            new AccessChange.RemoveKey(KEY));
    changes.forEach((name, change) -> all.put(name, new Mutation.Access(change)));
    addMemberChanges(all, hash);
  }

  private static void locks(Map<String, Mutation> all) {
    all.put("set-lock", new Mutation.SetLock(FILE_ID, LOCK));
    all.put(
        "set-lock-whole-file",
        new Mutation.SetLock(
            FILE_ID,
            new FileLock(FileLock.Kind.FLOCK, FileLock.Mode.SHARED, 0, Long.MAX_VALUE, 7, 0)));
    all.put(
        "set-lock-unlock",
        new Mutation.SetLock(
            FILE_ID,
            new FileLock(FileLock.Kind.RECORD, FileLock.Mode.UNLOCK, 0, Long.MAX_VALUE, 7, 0)));
    all.put("unlock-owner", new Mutation.UnlockOwner(FILE_ID, LOCK.owner()));
  }

  private static void addMemberChanges(Map<String, Mutation> all, ByteString hash) {
    HostPort here = new HostPort("127.0.0.1", 7400);
    HostPort address = new HostPort("d", 7400);
    UUID folder = new UUID(3, 4);
    MemberChange.ShownToken token = new MemberChange.ShownToken(7, hash);
    all.put(
        "join-by-token",
        new Mutation.Members(new MemberChange.Join(token, KEY, folder, here, address, "d", null)));
    all.put(
        "join-in-place",
        new Mutation.Members(
            new MemberChange.Join(null, KEY, folder, here, address, "d", new ServerId(3))));
    all.put("pair", new Mutation.Members(new MemberChange.Pair()));
    all.put(
        "note-logs",
        new Mutation.Members(
            new MemberChange.NoteLogs(List.of(new MemberChange.LogEnd(new ServerId(2), 99)))));
    all.put("keep-sessions", new Mutation.Members(new MemberChange.KeepSessions(30_000)));
    all.put("set-copies", new Mutation.Members(new MemberChange.SetCopies(2)));
    all.put("remove-server", new Mutation.Members(new MemberChange.Remove(new ServerId(3))));
    all.put("move", new Mutation.Members(new MemberChange.Move(new ServerId(3), here)));
  }
}
