package io.distfs.rules.apply;

import static io.distfs.rules.apply.HostileTree.Shape.DEPTH;
import static io.distfs.rules.apply.HostileTree.Shape.EXTENTS;
import static io.distfs.rules.apply.HostileTree.Shape.LINKS;
import static io.distfs.rules.apply.HostileTree.Shape.LOCKS;
import static io.distfs.rules.apply.HostileTree.Shape.SNAPSHOTS;
import static io.distfs.rules.apply.HostileTree.Shape.XATTRS;
import static io.distfs.rules.apply.StatedCost.stated;

import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Query;
import io.distfs.shared.setting.SettingsOwner;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * How the cost of each kind of query may grow. A scan in a snapshot passes the versions that other
 * snapshots have of its range.
 */
final class QueryCosts {
  private static final int PAGE = HostileTree.BATCH;

  private QueryCosts() {}

  static List<StatedCost> all(HostileTree tree) {
    return Stream.of(
            ofInodes(tree, "", live -> live),
            ofInodes(tree, " in a snapshot", live -> SnapshotIds.of(tree.older, live)),
            ofFilesystem(tree))
        .flatMap(List::stream)
        .toList();
  }

  private static List<StatedCost> ofInodes(
      HostileTree tree, String where, Function<InodeId, InodeId> view) {
    InodeId file = view.apply(tree.file);
    InodeId work = view.apply(tree.work);
    List<InodeId> directories = tree.directories.stream().map(view).toList();
    List<InodeId> files = tree.files.stream().map(view).toList();
    List<FileName> path = List.of(FileName.of("links"), FileName.of("l0"));
    return List.of(
        stated("lookup" + where, new Query.Lookup(work, path, PAGE), DEPTH),
        stated("stat" + where, new Query.GetAttributes(file), DEPTH),
        stated(
            "list links" + where,
            new Query.ReadDirectory(view.apply(tree.links), 0, PAGE, true),
            DEPTH,
            SNAPSHOTS),
        stated("list directories" + where, new Query.ReadDirectories(directories), DEPTH),
        stated("prefetch listings" + where, new Query.GetListings(directories), DEPTH),
        stated("prefetch names" + where, new Query.GetNames(directories), DEPTH),
        stated("prefetch inodes" + where, new Query.GetInodes(files), DEPTH),
        stated("prefetch maps" + where, new Query.GetFileMaps(files), DEPTH),
        // It gives up after GetFileMaps.SEGMENTS_MAX.
        stated("prefetch the map" + where, new Query.GetFileMaps(List.of(file)), DEPTH, EXTENTS),
        stated(
            "lookup with the map" + where,
            new Query.Lookup(directories.getFirst(), List.of(FileName.of("f")), 0, true),
            DEPTH),
        stated("stat with the map" + where, new Query.GetAttributes(files.getFirst(), true), DEPTH),
        stated("stat of a large file" + where, new Query.GetAttributes(file, true), DEPTH),
        stated("map" + where, new Query.GetFileMap(file, 0, HostileTree.EXTENT_BYTES), DEPTH),
        stated("inline data" + where, new Query.GetInlineData(file), DEPTH),
        stated("readlink" + where, new Query.ReadLink(view.apply(tree.symlink)), DEPTH),
        stated("getxattr" + where, new Query.GetXattr(file, ByteString.of("user.0")), DEPTH),
        stated("listxattr" + where, new Query.ListXattrs(file), DEPTH, XATTRS, SNAPSHOTS),
        stated("settings" + where, new Query.GetSettings(work), DEPTH),
        stated("path" + where, new Query.GetPath(file), DEPTH),
        stated("usage" + where, new Query.GetUsage(work), DEPTH),
        stated("limits" + where, new Query.GetLimits(work, Credentials.ROOT), DEPTH));
  }

  private static List<StatedCost> ofFilesystem(HostileTree tree) {
    InodeId home = tree.home;
    SessionId session = tree.senders.getFirst().session();
    SettingsOwner first = SettingsOwner.of(InodeId.ROOT);
    return List.of(
        stated(
            "room",
            new Query.RoomFor(tree.file, List.of(new ByteRange(0, HostileTree.EXTENT_BYTES))),
            DEPTH),
        stated(
            "test a lock",
            new Query.FindLock(session, tree.file, HostileTree.lock(FileLock.Mode.EXCLUSIVE, 1)),
            DEPTH,
            LOCKS),
        stated(
            "diff",
            new Query.ChangedDirectories(
                SnapshotIds.of(tree.older, home),
                SnapshotIds.of(tree.newer, home),
                ByteString.EMPTY),
            DEPTH),
        // There are at most SnapshotInfo.COUNT_MAX.
        stated("list snapshots", new Query.ListSnapshots(home, true, 0), SNAPSHOTS),
        stated(
            "list .snapshots",
            new Query.ReadDirectory(SnapshotIds.listOf(home), 0, PAGE, true),
            SNAPSHOTS),
        stated("incomplete snapshots", new Query.ListIncompleteSnapshots(0)),
        stated("list quotas", new Query.ListQuotas(first)),
        stated("list limits", new Query.ListLimits(first)),
        // These two grow until their page is full.
        stated(
            "list the trash",
            new Query.ListTrash(tree.work, tree.trashPath().getLast(), 0, Credentials.ROOT),
            DEPTH,
            LINKS),
        stated("lost files", new Query.ListLostFiles(ByteString.EMPTY), EXTENTS),
        stated("savings", new Query.GetSavings()),
        stated("statfs", new Query.StatFilesystem()),
        stated("orphans", new Query.OrphansAfter(0, PAGE), DEPTH),
        stated("scope", new Query.GetScope()).endingWith(null));
  }
}
