package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.plan.TrashIntake;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.TrashState;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Right;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.ScopedKey;
import io.distfs.shared.key.Token;
import io.distfs.shared.key.UserMapping;
import io.distfs.shared.message.AccessChange;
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
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A filesystem that is large in one way, with quotas, the trash, snapshots and a scoped key in use.
 *
 * <pre>
 *   /outside               a quota; the first links of the file
 *   /home                  a quota, the trash, snapshots; the root of the scope
 *   /home/d/.../d/work     the file, and a batch each of files, of directories and of removals
 *   .../work/links         more links of the file
 * </pre>
 */
final class HostileTree {
  /** How many entries a request with a list has. */
  static final int BATCH = 64;

  static final int EXTENT_BYTES = 4096;
  static final KeyId KEY = new KeyId(ByteString.of("s".repeat(KeyId.BYTES)));

  /** What there are many of. */
  enum Shape {
    /** Of the file, in each of three directories, and in a fourth that lies in the trash. */
    LINKS,
    /** Levels between the home and the work directory. */
    DEPTH,
    /** Of the home, each with another version of the file. */
    SNAPSHOTS,
    EXTENTS,
    XATTRS,
    /** On the file, by each sender. */
    LOCKS
  }

  /** A session with unused IDs, and the number of its next command. */
  record Sender(
      SessionId session,
      UUID nonce,
      long sequence,
      long inode,
      long block,
      @Nullable ScopedKey key) {}

  final Scenario fs = new Scenario(Level.HIGHEST);
  final InodeId outside = fs.mkdir(InodeId.ROOT, "outside");
  final InodeId home = fs.mkdir(InodeId.ROOT, "home");
  final InodeId file = fs.create(outside, "first");
  final InodeId work;
  final InodeId links;
  final InodeId symlink;
  final List<InodeId> directories;

  /** One in each of the directories, named {@code f}. */
  final List<InodeId> files;

  final BlockInfo block;
  final long older;
  final long newer;
  final long repackBlock;
  final List<Sender> senders = new ArrayList<>();

  private final Shape shape;
  private final int size;

  HostileTree(Shape shape, int size) {
    this.shape = shape;
    this.size = size;
    InodeId bottom = home;
    for (int level = 0; level < count(Shape.DEPTH); level++) {
      bottom = fs.mkdir(bottom, "d");
    }
    work = fs.mkdir(bottom, "work");
    links = fs.mkdir(work, "links");
    symlink = fs.symlink(work, "symlink");
    directories = batch(index -> fs.mkdir(work, "d" + index));
    files = batch(index -> fs.create(directories.get(index), "f"));
    batch(index -> fs.mkdir(work, "empty" + index));
    files.forEach(one -> fs.writeBlock(one, 0, EXTENT_BYTES));
    block = fs.writeBlock(file, 0, EXTENT_BYTES);
    enableFeatures();
    fillFile();
    older = takeSnapshots();
    fillTrash();
    files.forEach(one -> fs.ok(fs.change(one, AttributeChange.ofMode(0600))));
    fs.ok(fs.change(file, AttributeChange.ofMode(0600)));
    newer = snapshot("newer");
    leaveWorkToTheLeader();
    repackBlock = Scenario.granted(leader(new Mutation.GrantRepack()));
    senders.add(open(null));
    senders.add(open(enroll()));
  }

  static <T> List<T> batch(IntFunction<T> entry) {
    return IntStream.range(0, BATCH).mapToObj(entry).toList();
  }

  private int count(Shape of) {
    return of == shape ? size : 2;
  }

  private Result leader(Mutation mutation) {
    Outcome outcome = fs.system(mutation);
    assertThat(outcome.errno()).as("%s", mutation).isEqualTo(Errno.OK);
    return outcome.result();
  }

  private void enableFeatures() {
    fs.ok(new Mutation.ChangeSettings(SettingsOwner.of(outside), Map.of(Setting.QUOTA, 1L << 40)));
    fs.ok(
        new Mutation.ChangeSettings(
            SettingsOwner.of(home), Map.of(Setting.QUOTA, 1L << 40, Setting.TRASH, 1L)));
    while (((Result.Collected) leader(new Mutation.CountUsage())).more()) {}
  }

  private void link(InodeId directory, int count) {
    for (int index = 0; index < count; index++) {
      fs.ok(fs.link(file, directory, "l" + index));
    }
  }

  private void fillFile() {
    link(outside, count(Shape.LINKS));
    link(links, BATCH + count(Shape.LINKS));
    fs.ok(fs.link(file, work, "file"));
    for (int index = 1; index < count(Shape.EXTENTS); index++) {
      fs.writeBlock(file, 2L * index * EXTENT_BYTES, EXTENT_BYTES);
    }
    for (int index = 0; index < count(Shape.XATTRS); index++) {
      fs.ok(fs.setXattr(file, "user." + index, "v", 0));
    }
  }

  private long snapshot(String name) {
    return Scenario.granted(fs.ok(new Mutation.TakeSnapshot(home, FileName.of(name))));
  }

  /** Returns the newest. It shows entries that are then removed. */
  private long takeSnapshots() {
    for (int index = 0; index < count(Shape.SNAPSHOTS); index++) {
      long _ = snapshot("s" + index);
      fs.ok(fs.setXattr(file, "user.0", "v" + index, 0));
      fs.ok(fs.link(file, links, "brief"));
      long _ = snapshot("t" + index);
      fs.ok(fs.unlink(links, "brief"));
    }
    InodeId former = fs.mkdir(work, "former");
    link(former, count(Shape.LINKS));
    long number = snapshot("older");
    for (int index = 0; index < count(Shape.LINKS); index++) {
      fs.ok(fs.unlink(former, "l" + index));
    }
    return number;
  }

  /** As {@code rm -r} does it, which brings the links along. */
  private void fillTrash() {
    InodeId removed = fs.mkdir(work, "removed");
    link(removed, count(Shape.LINKS));
    fs.create(removed, "own");
    fs.ok(new Mutation.Unlink(removed, FileName.of("own"), Credentials.ROOT, 1));
    for (int index = 0; index < count(Shape.LINKS); index++) {
      fs.ok(new Mutation.Unlink(removed, FileName.of("l" + index), Credentials.ROOT, 1));
    }
    fs.ok(new Mutation.RemoveDirectory(work, FileName.of("removed"), Credentials.ROOT, 2, 1));
    fs.ok(report());
    TrashIntake intake = new TrashIntake(_ -> false);
    for (TrashChange next; (next = intake.next(fs.store())) != null; ) {
      Result _ = leader(new Mutation.Trash(next));
    }
  }

  /** Removals that wait for the trash, free orphans, and a snapshot to purge. */
  private void leaveWorkToTheLeader() {
    batch(index -> fs.create(directories.get(index), "gone"));
    fs.create(outside, "gone");
    long _ = snapshot("deleted");
    directories.forEach(directory -> fs.ok(fs.unlink(directory, "gone")));
    fs.ok(fs.unlink(outside, "gone"));
    fs.ok(fs.change(file, AttributeChange.ofMode(0644)));
    fs.ok(new Mutation.DeleteSnapshot(home, FileName.of("deleted")));
    fs.ok(report());
  }

  Mutation report() {
    return new Mutation.ReportHeld(new StateFacts(fs.store()).orphanSequence(), List.of());
  }

  Mutation scopedToken() {
    return new Mutation.Access(
        new AccessChange.MakeScopedToken(
            new AccessChange.MakeToken(KEY.sha256(), Token.Role.MOUNT, 1_000_000, 1),
            new Scope(home, EnumSet.allOf(Right.class), new UserMapping.None()),
            KEY.sha256()));
  }

  private KeyId enroll() {
    int token = (int) Scenario.granted(leader(scopedToken()));
    Result _ = leader(new Mutation.Access(new AccessChange.Enroll(token, KEY.sha256(), KEY, "m")));
    return KEY;
  }

  private Sender open(@Nullable KeyId key) {
    var open = new Mutation.OpenSession(new UUID(1, senders.size()), ByteString.EMPTY);
    Result opened = leader(key == null ? open : new Mutation.OpenBoundSession(open, key));
    SessionId session = ((Result.SessionOpened) opened).session();
    List<Mutation> first = new ArrayList<>();
    first.add(new Mutation.GrantInodes(BATCH));
    first.add(new Mutation.GrantBlocks(BATCH, 0));
    for (int index = 0; index < count(Shape.LOCKS); index++) {
      first.add(new Mutation.SetLock(file, lock(FileLock.Mode.SHARED, 2L * index)));
    }
    List<Result> results = new ArrayList<>();
    for (Mutation mutation : first) {
      long sequence = results.size() + 1L;
      Outcome outcome = fs.apply(new Command(session, sequence, sequence, mutation));
      assertThat(outcome.errno()).as("%s", mutation).isEqualTo(Errno.OK);
      results.add(outcome.result());
    }
    return new Sender(
        session,
        open.nonce(),
        results.size() + 1,
        Scenario.granted(results.get(0)),
        Scenario.granted(results.get(1)),
        Objects.requireNonNull(new Records(fs.store()).identity(session)).scoped());
  }

  static FileLock lock(FileLock.Mode mode, long offset) {
    return new FileLock(FileLock.Kind.RECORD, mode, offset, offset, 1, 1);
  }

  /** The directories from the root of the trash to the removed one. */
  List<InodeId> trashPath() {
    Records records = new Records(fs.store());
    List<InodeId> path = new ArrayList<>();
    InodeId at = TrashState.of(fs.store()).rootIn(records);
    while (at != null) {
      path.add(at);
      var listing = (Answer.Listing) fs.ask(new Query.ReadDirectory(at, 0, 1, false));
      DirectoryEntry first = listing.entries().getFirst();
      at = first.type() == FileType.DIRECTORY ? first.inode() : null;
    }
    return path;
  }
}
