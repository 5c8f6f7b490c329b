package io.distfs.rules.apply;

import static io.distfs.rules.apply.HostileTree.Shape.DEPTH;
import static io.distfs.rules.apply.HostileTree.Shape.EXTENTS;
import static io.distfs.rules.apply.HostileTree.Shape.LOCKS;
import static io.distfs.rules.apply.HostileTree.Shape.SNAPSHOTS;
import static io.distfs.rules.apply.HostileTree.Shape.XATTRS;
import static io.distfs.rules.apply.HostileTree.batch;
import static io.distfs.rules.apply.StatedCost.stated;

import io.distfs.rules.plan.TrashIntake;
import io.distfs.rules.query.StateFacts;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.InodeFlags;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.BlockMerge;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.InodeVersion;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.PackRange;
import io.distfs.shared.message.SessionMode;
import io.distfs.shared.message.TrashChange;
import io.distfs.shared.message.Walk;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.wire.MutationSamples;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** How the cost of each kind of mutation may grow. */
final class MutationCosts {
  private static final Credentials ROOT = Credentials.ROOT;
  private static final Timestamp NOW = Timestamp.EPOCH;
  private static final FileName NEW = FileName.of("new");
  private static final int BYTES = HostileTree.EXTENT_BYTES;

  private final HostileTree tree;
  private final HostileTree.Sender sender;
  private final Scenario fs;
  private final InodeId work;
  private final InodeId file;

  MutationCosts(HostileTree tree, HostileTree.Sender sender) {
    this.tree = tree;
    this.sender = sender;
    this.fs = tree.fs;
    this.work = tree.work;
    this.file = tree.file;
  }

  List<StatedCost> all() {
    return Stream.of(
            entries(),
            flushes(),
            redos(),
            attributes(),
            data(),
            snapshots(),
            locks(),
            sessions(),
            trash(),
            upkeep(),
            cluster())
        .flatMap(List::stream)
        .toList();
  }

  private InodeId fresh(int index) {
    return new InodeId(sender.inode() + index);
  }

  private Mutation make(int index, FileType type) {
    return new Mutation.MakeNode(
        tree.directories.get(index),
        NEW,
        fresh(index),
        type.modeBits() | 0755,
        0,
        ByteString.EMPTY,
        ROOT,
        true);
  }

  private List<StatedCost> entries() {
    return List.of(
        stated("create", make(0, FileType.REGULAR), DEPTH),
        stated("mkdir", make(0, FileType.DIRECTORY), DEPTH),
        stated("O_TMPFILE", new Mutation.MakeUnnamed(work, fresh(0), 0644, 0, ROOT, true), DEPTH),
        stated("link", fs.link(file, work, "new"), DEPTH),
        stated("unlink", fs.unlink(tree.links, "l0"), DEPTH),
        stated("unlink the last in a directory", fs.unlink(work, "file"), DEPTH),
        stated("rmdir", fs.rmdir(work, "empty0"), DEPTH),
        stated("rename a link", fs.rename(work, "file", tree.links, "new", 0), DEPTH),
        stated("rename over a link", fs.rename(work, "symlink", work, "file", 0), DEPTH),
        stated(
            "move a directory",
            fs.rename(work, "links", tree.directories.getFirst(), "new", 0),
            DEPTH),
        stated(
            "exchange",
            fs.rename(work, "links", tree.directories.getFirst(), "f", Mutation.Rename.EXCHANGE),
            DEPTH),
        stated(
            "whiteout",
            new Mutation.RenameWithWhiteout(
                work, FileName.of("file"), work, NEW, fresh(0), 0, ROOT),
            DEPTH));
  }

  private static Mutation flush(IntFunction<Mutation> part) {
    return new Mutation.Together(
        batch(index -> new Mutation.Together.Part(NOW, part.apply(index))), true, List.of());
  }

  private List<StatedCost> flushes() {
    List<InodeId> directories = tree.directories;
    return List.of(
        stated("flush creations", flush(index -> make(index, FileType.DIRECTORY)), DEPTH),
        stated("flush links", flush(index -> fs.link(file, directories.get(index), "new")), DEPTH),
        stated("flush unlinks", flush(index -> fs.unlink(directories.get(index), "f")), DEPTH),
        stated("flush unlinks of links", flush(index -> fs.unlink(tree.links, "l" + index)), DEPTH),
        stated("flush rmdirs", flush(index -> fs.rmdir(work, "empty" + index)), DEPTH),
        stated(
            "flush moves",
            flush(index -> fs.rename(work, "empty" + index, directories.get(index), "new", 0)),
            DEPTH),
        stated(
            "flush chmods",
            flush(index -> fs.change(tree.files.get(index), AttributeChange.ofMode(0))),
            DEPTH),
        stated(
            "flush writes",
            flush(
                index ->
                    Scenario.write(tree.files.get(index), List.of(Scenario.inline(BYTES, 1, 1)))),
            DEPTH));
  }

  private Mutation redo(IntFunction<Mutation> change, IntFunction<InodeId> listed) {
    return new Mutation.Redo(
        batch(
            index -> {
              var unchanged = new InodeVersion(listed.apply(index), Mutation.Redo.ANY_VERSION);
              return new Mutation.Redo.Step(NOW, change.apply(index), List.of(unchanged));
            }));
  }

  private List<StatedCost> redos() {
    HostileTree.Sender other = tree.senders.get(sender.key() == null ? 1 : 0);
    return List.of(
        stated("adopt", new Mutation.AdoptSession(other.session(), other.nonce()), LOCKS)
            .endingWith(sender.key() == null ? Errno.OK : Errno.ESTALE),
        stated("redo creations", redo(index -> make(index, FileType.DIRECTORY), _ -> work), DEPTH),
        stated(
            "redo unlinks",
            redo(index -> fs.unlink(tree.directories.get(index), "f"), tree.files::get),
            DEPTH),
        stated(
            "redo unlinks of links",
            redo(index -> fs.unlink(tree.links, "l" + index), _ -> file),
            DEPTH));
  }

  private List<StatedCost> attributes() {
    var inWork = SettingsOwner.of(work);
    return List.of(
        stated("chown", fs.change(file, AttributeChange.ofOwner(7, 7)), DEPTH),
        stated("chattr", new Mutation.SetFlags(file, InodeFlags.IMMUTABLE, ROOT), DEPTH),
        stated("drop privileges", new Mutation.DropPrivileges(file, null), DEPTH),
        stated("setxattr", fs.setXattr(file, "user.new", "v", 0), DEPTH),
        stated("removexattr", fs.removeXattr(file, "user.0"), DEPTH),
        stated(
            "atime",
            new Mutation.NoteReads(
                batch(index -> new Mutation.NoteReads.Read(tree.files.get(index), fs.now()))),
            DEPTH),
        stated(
            "claim",
            new Mutation.Claim(batch(index -> version(index == 0 ? file : tree.files.get(index)))),
            DEPTH),
        stated(
            "set compression",
            new Mutation.ChangeSettings(inWork, Map.of(Setting.COMPRESSION, 1L)),
            DEPTH),
        // It searches a bounded part of the tree for files with several links.
        stated(
            "set a quota",
            new Mutation.ChangeSettings(inWork, Map.of(Setting.QUOTA, 1L << 40)),
            DEPTH,
            SNAPSHOTS));
  }

  private InodeVersion version(InodeId inode) {
    return new InodeVersion(inode, fs.stat(inode).version());
  }

  private BlockInfo blockWithId(long id) {
    return new BlockInfo(
        new BlockId(id), BYTES, 0, tree.block.servers(), tree.block.replicasWanted());
  }

  private List<StatedCost> data() {
    List<BlockInfo> fresh = List.of(blockWithId(sender.block()));
    List<Segment> first = List.of(Scenario.extent(0, BYTES, fresh.getFirst(), 0));
    Extent old = Scenario.extent(0, BYTES, tree.block, 0);
    BlockInfo packed = blockWithId(tree.repackBlock);
    long version = fs.stat(file).content().version();
    return List.of(
        stated("write", new Mutation.WriteData(file, first, fresh, NOW), DEPTH),
        stated("append", new Mutation.AppendData(file, first, fresh, NOW), DEPTH),
        stated("relocate", new Mutation.RelocateData(file, version, first, fresh), DEPTH),
        stated(
            "clone a range",
            new Mutation.CloneRange(file, 0, tree.files.getFirst(), 0, BYTES, NOW),
            DEPTH),
        stated("allocate", new Mutation.Allocate(file, 0, 0, 2 * BYTES, 1L << 30, NOW), DEPTH),
        stated("punch", new Mutation.PunchHole(file, 0, BYTES, NOW), DEPTH),
        // It cuts at most Limits.CUTS_PER_COMMAND_MAX, and defers the rest.
        stated("truncate", fs.change(file, AttributeChange.ofSize(0)), DEPTH, EXTENTS),
        stated("repack", new Mutation.Repack(file, packed, List.of(old))),
        stated("pack", new Mutation.Pack(packed, List.of(new PackRange.Stored(file, old, 0)))),
        stated(
            "merge",
            new Mutation.MergeBlocks(
                List.of(new BlockMerge(old.block(), old.block(), 0, List.of())))),
        stated("grant repack", new Mutation.GrantRepack()));
  }

  private InodeId inSnapshot(InodeId live) {
    return SnapshotIds.of(tree.older, live);
  }

  private List<StatedCost> snapshots() {
    List<InodeId> files = tree.files;
    return List.of(
        stated("take a snapshot", new Mutation.TakeSnapshot(work, NEW), DEPTH),
        stated("delete a snapshot", new Mutation.DeleteSnapshot(tree.home, FileName.of("older"))),
        stated("purge", new Mutation.PurgeSnapshots(), DEPTH),
        stated(
            "copy files",
            new Mutation.CopyNodes(
                batch(
                    index ->
                        new Mutation.CopyNodes.Node(
                            inSnapshot(files.get(index)), tree.directories.get(index), NEW))),
            DEPTH),
        // These two end after about 2 MiB.
        stated(
            "copy the file",
            new Mutation.CopyNodes(
                List.of(new Mutation.CopyNodes.Node(inSnapshot(file), work, NEW))),
            DEPTH,
            EXTENTS,
            XATTRS,
            SNAPSHOTS),
        stated(
            "copy its attributes",
            new Mutation.CopyAttributes(
                List.of(new Mutation.CopyAttributes.Pair(inSnapshot(file), file))),
            DEPTH,
            XATTRS,
            SNAPSHOTS),
        stated(
            "copy attributes",
            new Mutation.CopyAttributes(
                batch(
                    index ->
                        new Mutation.CopyAttributes.Pair(
                            inSnapshot(files.get(index)), files.get(index)))),
            DEPTH));
  }

  /** A file has at most {@link Limits#LOCKS_INODE_MAX}. */
  private List<StatedCost> locks() {
    SessionId session = sender.session();
    return List.of(
        stated(
            "lock",
            new Mutation.SetLock(file, HostileTree.lock(FileLock.Mode.EXCLUSIVE, 1)),
            DEPTH,
            LOCKS),
        stated("unlock", new Mutation.UnlockOwner(file, 1), LOCKS),
        stated(
                "delegate",
                new Mutation.Delegation(new DelegationChange.Acquire(file, 1, List.of())),
                DEPTH,
                LOCKS)
            .endingWith(Errno.EBUSY),
        stated(
            "return a delegation",
            new Mutation.Delegation(new DelegationChange.Return(file, 1, List.of()))),
        stated("revoke a delegation", new Mutation.Delegation(new DelegationChange.Revoke(file))),
        stated(
                "surrender",
                new Mutation.Delegation(new DelegationChange.Surrender(file, 1, session, false)))
            .endingWith(Errno.ESTALE));
  }

  private List<StatedCost> sessions() {
    SessionId session = sender.session();
    var open = new Mutation.OpenSession(new UUID(2, 0), ByteString.EMPTY);
    long orphans = new StateFacts(fs.store()).orphanSequence();
    return List.of(
        stated("open", open),
        stated("open with a key", new Mutation.OpenBoundSession(open, HostileTree.KEY)),
        stated("resume", new Mutation.ResumeSession(sender.nonce())),
        stated("close", new Mutation.CloseSession(), LOCKS),
        stated("expire", new Mutation.ExpireSession(session), LOCKS),
        stated("grant inodes", new Mutation.GrantInodes(1)),
        stated("grant blocks", new Mutation.GrantBlocks(1, 0)),
        stated("report open files", new Mutation.ReportHeld(orphans, tree.files), DEPTH),
        stated("set the mode", new Mutation.SetSessionMode(SessionMode.BOUNDED_CREATES)),
        stated("take leases", new Mutation.TakeLeases(session)),
        stated("mark stale", new Mutation.MarkStale(session, sender.sequence() - 1)),
        stated("expire leases", new Mutation.ExpireLeases(session)),
        stated(
            "late delivery", new Mutation.LateDelivery(Mutation.LateDelivery.Step.ENABLE, session)),
        stated("no room", new Mutation.NoRoom()).endingWith(Errno.ENOSPC),
        stated("not yet", new Mutation.NotYet()).endingWith(Errno.EAGAIN),
        stated("read-only", new Mutation.ReadOnly()).endingWith(Errno.EROFS),
        stated(
                "denied",
                Mutation.Denied.of(Errno.EPERM, new Mutation.TakeSnapshot(work, NEW)),
                DEPTH)
            .endingWith(Errno.EPERM));
  }

  private List<StatedCost> trash() {
    List<InodeId> path = tree.trashPath();
    List<TrashChange.Item> items =
        List.of(new TrashChange.Item(path.getLast(), FileName.of("l0"), file));
    TrashChange arrival = Objects.requireNonNull(new TrashIntake(_ -> false).next(fs.store()));
    int trashed = fs.stat(file).trashedLinks();
    var step = new TrashChange.Step(TrashChange.Step.Kind.RECOUNT, file, trashed, trashed - 1);
    var recount = new TrashChange.Arrive(List.of(step), List.of(file), List.of());
    return List.of(
        stated("arrive in the trash", new Mutation.Trash(arrival), DEPTH),
        stated("purge the trash", new Mutation.Trash(new TrashChange.Purge(items, path)), DEPTH),
        stated("recount links", new Mutation.Trash(recount), DEPTH),
        stated("empty the trash", new Mutation.Trash(new TrashChange.Empty(0))),
        stated("empty a part", new Mutation.Trash(new TrashChange.EmptyPart(0, work, 0)), DEPTH),
        stated("emptied", new Mutation.Trash(new TrashChange.Emptied(0))),
        stated("move as at level 14", new Mutation.Trash(new TrashChange.Move(List.of(file), path)))
            .endingWith(Errno.EAGAIN));
  }

  private List<StatedCost> upkeep() {
    return List.of(
        stated("collect orphans", new Mutation.CollectOrphans(HostileTree.BATCH)),
        stated("raise the orphan floor", new Mutation.RaiseOrphanFloor(1)),
        stated("reclaimed", new Mutation.ReclaimDone(tree.block.servers().getFirst(), 0)),
        stated("count usage", new Mutation.CountUsage()),
        stated("index links", new Mutation.IndexLinks()),
        stated("index references", new Mutation.IndexReferences()),
        stated("save a walk", new Mutation.SaveWalk(Walk.COMPACTION, true, ByteString.EMPTY)),
        stated("scoped token", tree.scopedToken()));
  }

  /** They concern servers, keys, stores and blocks, so their golden samples will do. */
  private static List<StatedCost> cluster() {
    return MutationSamples.all().entrySet().stream()
        .filter(sample -> isOfCluster(sample.getValue()))
        .map(sample -> stated(sample.getKey(), sample.getValue()).endingWith(null))
        .toList();
  }

  private static boolean isOfCluster(Mutation mutation) {
    return switch (mutation) {
      case Mutation.Access(AccessChange.MakeScopedToken _) -> false;
      case Mutation.Access _,
          Mutation.Members _,
          Mutation.Heal _,
          Mutation.Storage _,
          Mutation.AdmitServer _,
          Mutation.SeatServer _,
          Mutation.PlaceBlocks _,
          Mutation.RaiseLevel _ ->
          true;
      default -> false;
    };
  }
}
