package io.distfs.client.tree;

import io.distfs.rules.apply.Clusters;
import io.distfs.rules.apply.Genesis;
import io.distfs.rules.apply.Namespace;
import io.distfs.rules.check.Verifier;
import io.distfs.rules.plan.LinkRecount;
import io.distfs.rules.plan.TrashIntake;
import io.distfs.rules.query.NamespaceReader;
import io.distfs.rules.query.Space;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.query.StoredSnapshots;
import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.StoredSettings;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.TrashChange;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The real state machine in memory, with one session, and a naive view of its trees. */
final class MemoryTree implements TreeAccess {
  private final InMemoryMetaStore store = new InMemoryMetaStore();
  private final LinkRecount recount = new LinkRecount(_ -> false);
  private final Namespace namespace;
  private SessionId session;
  private long index;
  private long sequence;
  private long nextInode;
  private long nextBlock;
  int listings;

  /** Requests that still succeed; the next one fails as at a lost connection. */
  long sendsLeft = Long.MAX_VALUE;

  MemoryTree() {
    this(Level.HIGHEST);
  }

  MemoryTree(int level) {
    Genesis.format(store, Clusters.ofThree(), level);
    namespace = new Namespace(store);
    session =
        ((Result.SessionOpened) system(new Mutation.OpenSession(new UUID(0, 1), ByteString.EMPTY)))
            .session();
    nextInode = granted(new Mutation.GrantInodes(Mutation.GRANT_MAX));
    granted(new Mutation.GrantInodes(Mutation.GRANT_MAX));
    nextBlock = granted(new Mutation.GrantBlocks(Mutation.GRANT_MAX, 0));
    upkeep();
  }

  private long granted(Mutation mutation) {
    return ((Result.Granted) mutate(mutation)).first();
  }

  private Outcome apply(Command command) {
    index++;
    return namespace
        .apply(index, new Timestamp(2_000_000_000L + index, 0), List.of(command))
        .getFirst();
  }

  Result system(Mutation mutation) {
    return apply(Command.system(mutation)).result();
  }

  /** Frees orphans and purges deleted snapshots. */
  void upkeep() {
    mutate(new Mutation.ReportHeld(new StateFacts(store).orphanSequence(), List.of()));
    system(new Mutation.CollectOrphans(1024));
    for (Mutation next = new StoredSnapshots(store).upkeep();
        next != null;
        next = new StoredSnapshots(store).upkeep()) {
      system(next);
    }
  }

  /** Runs work in a session of its own, as a command does. */
  void inOwnSession(Runnable work) {
    SessionId usual = session;
    long usualSequence = sequence;
    session =
        ((Result.SessionOpened)
                system(new Mutation.OpenSession(new UUID(1, index), ByteString.EMPTY)))
            .session();
    sequence = 0;
    try {
      work.run();
    } finally {
      system(new Mutation.ExpireSession(session));
      session = usual;
      sequence = usualSequence;
    }
  }

  /** As {@code distfs snapshot restore} does it. Returns the paths that it could not restore. */
  List<String> restore(InodeId wanted, InodeId current, String... path) {
    List<FileName> names = Stream.of(path).map(FileName::of).toList();
    List<String> failures = new ArrayList<>();
    var listener =
        new TreeRestore.Listener() {
          @Override
          public void progress(long entries) {}

          @Override
          public void failed(Difference entry, String reason) {
            failures.add(FileName.printable(entry.path()));
          }
        };
    RestorePlan plan = new RestorePlan(this, wanted, current);
    if (plan.hasQuotas()) {
      plan.check(names, _ -> {});
    }
    inOwnSession(
        () -> {
          TreeRestore.passQuotas(this);
          new TreeRestore(this, wanted, current, listener).run(names);
        });
    return failures;
  }

  MetaReader state() {
    return store;
  }

  /** Commits the leader's next command for the trash; false if there is none. */
  boolean arrive(TrashIntake intake) {
    TrashChange arrival = intake.next(store);
    TrashChange next = arrival != null ? arrival : recount.next(store);
    if (next != null) {
      system(new Mutation.Trash(next));
    }
    return next != null;
  }

  void set(SettingsOwner owner, Setting setting, long value) {
    mutate(new Mutation.ChangeSettings(owner, Map.of(setting, value)));
    if (setting.isLimit()) {
      mutate(new Mutation.CountUsage());
    }
  }

  Map<Setting, Long> settings(InodeId directory) {
    return new StoredSettings(store).own(SettingsOwner.of(directory));
  }

  long commits() {
    return index;
  }

  long blocks() {
    return new StateFacts(store).blocks();
  }

  List<String> problems() {
    return Verifier.problems(store);
  }

  @Override
  public int level() {
    return namespace.level();
  }

  @Override
  public Answer query(Query query) {
    listings += query instanceof Query.ReadDirectory ? 1 : 0;
    Answer answer = new NamespaceReader(store).answer(query, new Space(0, 0));
    if (answer instanceof Answer.Refused(Errno errno)) {
      throw new FsException(errno, query.toString());
    }
    return answer;
  }

  @Override
  public List<Outcome> send(List<Mutation> mutations) {
    if (sendsLeft-- == 0) {
      throw new FsException(Errno.ETIMEDOUT, "interrupted");
    }
    return mutations.stream()
        .map(mutation -> apply(new Command(session, ++sequence, sequence, mutation)))
        .toList();
  }

  Mutation.MakeNode node(InodeId parent, String name, FileType type) {
    ByteString target =
        type == FileType.SYMLINK ? ByteString.of("to" + nextInode) : ByteString.EMPTY;
    return new Mutation.MakeNode(
        parent,
        FileName.of(name),
        new InodeId(nextInode++),
        type.modeBits() | 0755,
        5,
        target,
        Credentials.ROOT,
        true);
  }

  InodeId make(InodeId parent, String name, FileType type) {
    return ((Result.Node) mutate(node(parent, name, type))).attributes().inode();
  }

  /** A write of so many separate extents of one new block. */
  Mutation write(InodeId file, long offset, int extents) {
    BlockInfo block = new BlockInfo(new BlockId(nextBlock++), 4096, 0, List.of(new ServerId(1)), 1);
    List<Segment> segments =
        IntStream.range(0, extents)
            .<Segment>mapToObj(i -> new Extent(offset + 4L * i, 3, block.block(), i))
            .toList();
    return new Mutation.WriteData(file, segments, List.of(block), new Timestamp(index, 0));
  }

  InodeId snapshot(InodeId directory, String name) {
    return SnapshotIds.of(
        granted(new Mutation.TakeSnapshot(directory, FileName.of(name))), directory);
  }

  /** Every path of a tree; the top is ".". */
  Map<String, Attributes> walk(InodeId top) {
    Map<String, Attributes> all = new TreeMap<>();
    walk(".", ((Answer.Node) query(new Query.GetAttributes(top))).attributes(), all);
    return all;
  }

  private void walk(String path, Attributes node, Map<String, Attributes> into) {
    into.put(path, node);
    for (Entries entries = new Entries(this, Node.of(node)); entries.hasNext(); ) {
      DirectoryEntry entry = entries.next();
      walk(
          (path.equals(".") ? "" : path + "/") + entry.name(),
          Objects.requireNonNull(entry.attributes()),
          into);
    }
  }

  /** All that a copy has to preserve; a hard link shows as the first path of its inode. */
  Map<String, List<Object>> image(InodeId top) {
    Map<InodeId, String> firstPath = new HashMap<>();
    Map<String, List<Object>> image = new TreeMap<>();
    walk(top)
        .forEach(
            (path, node) ->
                image.put(
                    path,
                    List.of(
                        firstPath.computeIfAbsent(node.inode(), _ -> path),
                        node.mode(),
                        node.uid(),
                        node.gid(),
                        node.flags(),
                        node.rdev(),
                        node.size(),
                        node.times().mtime(),
                        content(node))));
    return image;
  }

  private List<Object> content(Attributes node) {
    List<Object> parts = new ArrayList<>();
    for (ByteString name : ((Answer.Names) query(new Query.ListXattrs(node.inode()))).names()) {
      parts.add(List.of(name, query(new Query.GetXattr(node.inode(), name))));
    }
    if (node.type() == FileType.SYMLINK) {
      parts.add(query(new Query.ReadLink(node.inode())));
    }
    for (long at = 0; node.type() == FileType.REGULAR && at < node.size(); ) {
      FileMap map =
          ((Answer.Map) query(new Query.GetFileMap(node.inode(), at, node.size() - at))).map();
      parts.addAll(map.segments());
      at = map.end();
    }
    return parts;
  }
}
