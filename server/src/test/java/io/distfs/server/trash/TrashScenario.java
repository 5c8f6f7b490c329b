package io.distfs.server.trash;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Scenario;
import io.distfs.rules.query.Space;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.rules.row.Level;
import io.distfs.server.task.Step;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A namespace with the real {@link TrashKeeper}, addressed by paths. Every command of the keeper is
 * checked against its footprint.
 */
final class TrashScenario {
  /** Where removals of the scenario's first hour go. */
  static final String TODAY = ".trash/2023-11-14";

  final Scenario fs = new Scenario();
  private final InMemoryMetaStore store = fs.store();

  /** Runs between the plan of a command and its commit. */
  Runnable beforeCommit = () -> {};

  /** Inodes on which an unresponsive mount has write leases. */
  final Set<InodeId> blocked = new HashSet<>();

  /** Inodes whose leases are not released, although their mount responds. */
  final Set<InodeId> unreleased = new HashSet<>();

  long nanos;
  long nanosPerRead;
  boolean commitsFail;
  long clockAheadSeconds;
  Space space = new Space(1000, 500);
  TrashKeeper keeper = newKeeper();

  private final int level;
  private long runs;

  TrashScenario() {
    this(Level.HIGHEST);
  }

  /** For what an earlier release has stored; the keeper needs the level raised. */
  TrashScenario(int level) {
    this.level = level;
    fs.system(new Mutation.RaiseLevel(level));
    fs.system(new Mutation.IndexLinks());
  }

  /** As on a new leader. */
  TrashKeeper newKeeper() {
    return new TrashKeeper(
        new TrashKeeper.Parts(
            () -> {
              nanos += nanosPerRead;
              return store.snapshot();
            },
            this::commit,
            inodes -> inodes.stream().anyMatch(blocked::contains),
            () -> space,
            () -> false,
            () -> fs.now().seconds() + clockAheadSeconds,
            () -> nanos + TimeUnit.SECONDS.toNanos(clockAheadSeconds)));
  }

  private Outcome commit(Mutation command) {
    beforeCommit.run();
    Footprint footprint = Footprint.of(command);
    if (commitsFail
        || footprint.inodes().stream().anyMatch(unreleased::contains)
        || footprint.removed().stream()
            .anyMatch(
                entry -> unreleased.contains(facts().named(entry.directory(), entry.name())))) {
      throw new FsException(Errno.EBUSY, "a mount is asleep");
    }
    Map<InodeId, Attributes> untouched = new HashMap<>(Map.of(InodeId.ROOT, fs.stat(InodeId.ROOT)));
    tree("").values().forEach(id -> untouched.put(id, fs.stat(id)));
    footprint.inodes().forEach(untouched::remove);
    footprint
        .removed()
        .forEach(entry -> untouched.remove(facts().named(entry.directory(), entry.name())));
    Outcome outcome = fs.system(command);
    untouched.forEach(
        (id, before) -> assertThat(fs.stat(id)).as("outside the footprint").isEqualTo(before));
    return outcome;
  }

  StateFacts facts() {
    return new StateFacts(store);
  }

  /** Reports these files as open, and lets the collection and the keeper do all that they can. */
  void settle(InodeId... open) {
    long index;
    do {
      fs.ok(new Mutation.ReportHeld(facts().orphanSequence(), List.of(open)));
      fs.system(new Mutation.CollectOrphans(10_000));
      index = facts().appliedIndex();
      keeper.step(); // may only end a pass that began before the report
      for (int steps = 0; keeper.step() instanceof Step.Progress; steps++) {
        assertThat(steps).isLessThan(100);
      }
    } while (index != facts().appliedIndex());
    assertThat(fs.problems()).isEmpty();
  }

  void keep(String directory, long days) {
    fs.ok(
        new Mutation.ChangeSettings(SettingsOwner.of(at(directory)), Map.of(Setting.TRASH, days)));
  }

  InodeId at(String path) {
    return path.isEmpty()
        ? InodeId.ROOT
        : Objects.requireNonNull(facts().named(parent(path), FileName.of(name(path))), path);
  }

  /** Directories end in a slash. */
  void make(String... paths) {
    for (String path : paths) {
      InodeId _ =
          path.endsWith("/")
              ? fs.mkdir(parent(path), name(path))
              : fs.create(parent(path), name(path));
    }
  }

  Mutation creation(String path) {
    return fs.make(
        parent(path), name(path), path.endsWith("/") ? FileType.DIRECTORY : FileType.REGULAR, 0755);
  }

  void remove(String... paths) {
    Stream.of(paths).forEach(path -> fs.ok(removal(path)));
  }

  /** By a command of its own. */
  Mutation removal(String path) {
    return removal(path, newRun());
  }

  /** By the command with this run, in all directories. */
  Mutation removal(String path, long run) {
    FileName name = FileName.of(name(path));
    return path.endsWith("/")
        ? new Mutation.RemoveDirectory(parent(path), name, Credentials.ROOT, run, run)
        : new Mutation.Unlink(parent(path), name, Credentials.ROOT, run);
  }

  long newRun() {
    return level < Level.RESILIENCE ? 0 : ++runs;
  }

  void removeTree(String directory) {
    long run = newRun();
    tree(directory).descendingKeySet().forEach(path -> fs.ok(removal(directory + "/" + path, run)));
    fs.ok(removal(directory + "/", run));
  }

  Mutation rename(String from, String to) {
    return fs.rename(parent(from), name(from), parent(to), name(to), 0);
  }

  /** Everything below a directory, by relative path. */
  NavigableMap<String, InodeId> tree(String directory) {
    NavigableMap<String, InodeId> tree = new TreeMap<>();
    list(at(directory), "", tree);
    return tree;
  }

  private void list(InodeId directory, String prefix, Map<String, InodeId> into) {
    Answer.Listing listing =
        (Answer.Listing) fs.ask(new Query.ReadDirectory(directory, 0, Query.PAGE_MAX, false));
    for (DirectoryEntry entry : listing.entries()) {
      String path = prefix + entry.name() + (entry.type() == FileType.DIRECTORY ? "/" : "");
      into.put(path, entry.inode());
      if (path.endsWith("/")) {
        list(entry.inode(), path, into);
      }
    }
  }

  private InodeId parent(String path) {
    return at(path.substring(0, nameStart(path)));
  }

  private static String name(String path) {
    return path.substring(nameStart(path)).replace("/", "");
  }

  private static int nameStart(String path) {
    return path.lastIndexOf('/', path.length() - 2) + 1;
  }
}
