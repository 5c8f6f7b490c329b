package io.distfs.shared.wire;

import static io.distfs.shared.wire.Values.BARE_FILE;
import static io.distfs.shared.wire.Values.DIRECTORY;
import static io.distfs.shared.wire.Values.DIRECTORY_ID;
import static io.distfs.shared.wire.Values.EXTENT;
import static io.distfs.shared.wire.Values.FILE;
import static io.distfs.shared.wire.Values.FILE_ID;
import static io.distfs.shared.wire.Values.FLAGGED_FILE;
import static io.distfs.shared.wire.Values.INFO;
import static io.distfs.shared.wire.Values.INLINE;
import static io.distfs.shared.wire.Values.LOCK;
import static io.distfs.shared.wire.Values.NAME;
import static io.distfs.shared.wire.Values.ODD_NAME;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.FilesystemStatistics;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.HeldLock;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.TrashEntry;
import io.distfs.shared.setting.EffectiveSettings;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.QuotaStatus;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One of every outcome, query and answer. */
final class ReplySamples {
  private ReplySamples() {}

  static Map<String, Outcome> outcomes() {
    Map<String, Outcome> all = new LinkedHashMap<>();
    all.put("none", Outcome.DONE);
    all.put("refused", Outcome.refused(Errno.EEXIST));
    all.put("node", Outcome.of(new Result.Node(FILE, DIRECTORY, true)));
    all.put("node-with-xattrs", Outcome.of(new Result.Node(FILE, DIRECTORY, true, true)));
    all.put("removed", Outcome.of(new Result.Removed(FILE, DIRECTORY, 17)));
    all.put("renamed", Outcome.of(new Result.Renamed(FILE, null, 0)));
    all.put("renamed-over", Outcome.of(new Result.Renamed(FILE, FILE, 18)));
    all.put("changed", Outcome.of(new Result.Changed(FILE)));
    all.put("appended", Outcome.of(new Result.Appended(FILE, 8192)));
    all.put("advanced", Outcome.of(new Result.Advanced(FILE, 4096)));
    all.put("session-opened", Outcome.of(new Result.SessionOpened(new SessionId(5))));
    all.put("granted-with-ticket", Outcome.of(new Result.Granted(0x1_0000, 1024, Values.TICKET)));
    all.put("granted", Outcome.of(new Result.Granted(0x1_0000, 1024)));
    all.put("collected", Outcome.of(new Result.Collected(3, true)));
    all.put("out-of-order", new Outcome(Errno.EAGAIN, new Result.OutOfOrder(71)));
    all.put("session-gone", new Outcome(Errno.ESTALE, new Result.SessionGone(new SessionId(5))));
    all.put(
        "lock-denied",
        new Outcome(Errno.EAGAIN, new Result.LockDenied(new HeldLock(new SessionId(6), LOCK))));
    all.put("parts", Outcome.of(new Result.Parts(List.of(Outcome.refused(Errno.EEXIST)))));
    all.put("adopted", Outcome.of(new Result.Adopted(77, List.of(70L))));
    return all;
  }

  static Map<String, Query> queries() {
    Map<String, Query> all = new LinkedHashMap<>();
    all.put("lookup", new Query.Lookup(InodeId.ROOT, List.of(NAME, ODD_NAME), 128));
    all.put("lookup-with-map", new Query.Lookup(InodeId.ROOT, List.of(NAME), 0, true));
    all.put("get-attributes-with-map", new Query.GetAttributes(new InodeId(34), true));
    all.put("list-lost-files", new Query.ListLostFiles(ByteString.of("p")));
    all.put("list-limits", new Query.ListLimits(SettingsOwner.user(7)));
    all.put("get-limits", new Query.GetLimits(new InodeId(9), Credentials.ROOT));
    all.put("list-trash", new Query.ListTrash(InodeId.ROOT, new InodeId(9), 16, Credentials.ROOT));
    all.put("get-savings", new Query.GetSavings());
    all.put("get-file-map-located", new Query.GetFileMap(new InodeId(34), 1, 2));
    all.put("get-scope", new Query.GetScope());
    all.put("get-file-maps-located", new Query.GetFileMaps(List.of(new InodeId(34))));
    all.put("room-for-settings", new Query.RoomFor(FILE_ID, List.of(new ByteRange(1, 2))));
    all.put("get-usage", new Query.GetUsage(FILE_ID));
    all.put("list-quotas", new Query.ListQuotas(SettingsOwner.of(FILE_ID)));
    all.put("get-settings", new Query.GetSettings(FILE_ID));
    all.put("get-inline-data", new Query.GetInlineData(FILE_ID));
    all.put("get-attributes", new Query.GetAttributes(FILE_ID));
    all.put(
        "changed-directories",
        new Query.ChangedDirectories(new InodeId(34), new InodeId(35), ByteString.EMPTY));
    all.put("list-incomplete-snapshots", new Query.ListIncompleteSnapshots(7));
    all.put("list-snapshots", new Query.ListSnapshots(DIRECTORY_ID, true, 7));
    all.put("read-directory", new Query.ReadDirectory(DIRECTORY_ID, 16, 1024, true));
    all.put("read-directories", new Query.ReadDirectories(List.of(DIRECTORY_ID, InodeId.ROOT)));
    all.put("get-listings", new Query.GetListings(List.of(new InodeId(34), InodeId.ROOT)));
    all.put("get-names", new Query.GetNames(List.of(new InodeId(34), InodeId.ROOT)));
    all.put("get-inodes", new Query.GetInodes(List.of(new InodeId(34), InodeId.ROOT)));
    all.put("read-link", new Query.ReadLink(FILE_ID));
    all.put("get-xattr", new Query.GetXattr(FILE_ID, ByteString.of("user.k")));
    all.put("list-xattrs", new Query.ListXattrs(FILE_ID));
    all.put("stat-filesystem", new Query.StatFilesystem());
    all.put("orphans-after", new Query.OrphansAfter(17, 1000));
    all.put("get-path", new Query.GetPath(FILE_ID));
    all.put("find-lock", new Query.FindLock(new SessionId(5), FILE_ID, LOCK));
    return all;
  }

  static Map<String, Answer> answers() {
    DirectoryEntry plain =
        new DirectoryEntry(NAME, DirectoryEntry.FIRST_COOKIE, FILE_ID, FileType.REGULAR, null);
    DirectoryEntry full =
        new DirectoryEntry(ODD_NAME, 17, DIRECTORY_ID, FileType.DIRECTORY, DIRECTORY);
    Map<String, Answer> all = new LinkedHashMap<>();
    all.put(
        "usage",
        new Answer.Usage(
            new FilesystemStatistics(9, 8, 7, 6),
            true,
            5,
            List.of(new Quota(SettingsOwner.of(FILE_ID), 1, 2, 3, 4))));
    all.put(
        "settings",
        new Answer.Settings(
            new EffectiveSettings(
                Map.of(Setting.TRASH, new EffectiveSettings.Value(7, InodeId.ROOT)))));
    all.put("refused", new Answer.Refused(Errno.ESTALE));
    var quota = new Quota(SettingsOwner.of(new InodeId(9)), 1, 2, 3, 4);
    all.put(
        "limits",
        new Answer.Limits(
            List.of(
                new QuotaStatus(
                    quota,
                    new QuotaStatus.Soft(5, 6),
                    QuotaStatus.Soft.NONE,
                    new QuotaStatus.Removed(1, 1),
                    ByteString.of("/d")))));
    var removed =
        new TrashEntry(
            new TrashEntry.Stored(new InodeId(34), 16, FileName.of("a.~1~")),
            TrashEntry.Kind.TREE,
            new TrashEntry.Removal(FileName.of("a"), 2, 100),
            -1,
            true);
    all.put("trash", new Answer.Trash(List.of(removed), 16, 9, false, 3));
    all.put("lost-files", new Answer.LostFiles(List.of(ByteString.of("/f")), ByteString.of("p")));
    all.put("changed", new Answer.Changed(List.of(new InodeId(34)), ByteString.EMPTY));
    all.put(
        "snapshots",
        new Answer.Snapshots(
            List.of(new SnapshotInfo(8, DIRECTORY_ID, NAME, new Timestamp(5, 6), 4096)), 2, 100));
    all.put(
        "incomplete-snapshots",
        new Answer.IncompleteSnapshots(
            List.of(
                new Answer.IncompleteSnapshots.Entry(
                    8,
                    List.of(
                        new AwaitedMount(new SessionId(6), ByteString.of("host:/mnt"), 21_000))))));
    all.put("chain", new Answer.Chain(List.of(DIRECTORY), Errno.ENOENT, List.of(full)));
    all.put("node", new Answer.Node(FILE));
    all.put("node-bare", new Answer.Node(BARE_FILE));
    all.put("node-flags", new Answer.Node(FLAGGED_FILE));
    all.put("listing", new Answer.Listing(DIRECTORY, InodeId.ROOT, List.of(plain, full), true));
    Answer.Listing empty = new Answer.Listing(DIRECTORY, InodeId.ROOT, List.of(), true);
    all.put("listings", new Answer.Listings(List.of(empty)));
    all.put("bytes", new Answer.Bytes(ByteString.of("../x")));
    all.put("names", new Answer.Names(List.of(ByteString.of("user.k"), ByteString.of("user.l"))));
    FileMap ticketed =
        new FileMap(FILE, List.of(INLINE, EXTENT), List.of(INFO), 12_288, List.of(Values.TICKET));
    all.put("map-with-tickets", new Answer.Map(ticketed));
    all.put("maps-with-tickets", new Answer.Maps(List.of(ticketed)));
    Answer.Chain found = new Answer.Chain(List.of(FILE), Errno.OK, List.of());
    all.put(
        "chain-with-map",
        found.withMap(new FileMap(FILE, List.of(INLINE), List.of(), Long.MAX_VALUE)));
    all.put("chain-with-tickets", found.withMap(ticketed));
    all.put("key-scope", new Answer.KeyScope(Values.SCOPE));
    all.put(
        "map", new Answer.Map(new FileMap(FILE, List.of(INLINE, EXTENT), List.of(INFO), 12_288)));
    all.put(
        "maps",
        new Answer.Maps(List.of(new FileMap(FILE, List.of(INLINE), List.of(), Long.MAX_VALUE))));
    all.put("savings", new Answer.Savings(1, 2, 3));
    all.put("room-with-settings", new Answer.Room(1, 2, true));
    all.put("room", new Answer.Room(1L << 30, 513));
    all.put(
        "statistics",
        new Answer.Statistics(new FilesystemStatistics(1L << 40, 1L << 39, 1234, 1L << 32)));
    all.put("orphans", new Answer.Orphans(List.of(DIRECTORY_ID, FILE_ID), 18));
    all.put("lock", new Answer.Lock(new HeldLock(new SessionId(6), LOCK)));
    all.put("lock-none", new Answer.Lock(null));
    return all;
  }
}
