package io.distfs.client.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.plan.TrashIntake;
import io.distfs.rules.plan.TrashSweep;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.TrashState;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.QuotaStatus;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three users mix removals, links, renames, open files, snapshots, restores and purges under nested
 * quotas. Usage equals a recount, no limit is passed, and a removed tree comes back exactly.
 */
class DataServicesModelTest {
  private static final int FIRST_SEED = Integer.getInteger("distfs.model.seed", 0);
  private static final int SEEDS = Integer.getInteger("distfs.model.seeds", 20);
  private static final int STEPS = 250;
  private static final List<String> NAMES = List.of("a", "b", "c", "d");
  private static final String TRASH = ".trash";

  private final MemoryTree tree = new MemoryTree();
  private final InodeId home = tree.make(InodeId.ROOT, "home", FileType.DIRECTORY);
  private final TrashIntake intake = new TrashIntake(_ -> false);
  private final Set<InodeId> open = new LinkedHashSet<>();
  private final Set<SettingsOwner> grownWhileRemoved = new HashSet<>();
  private final List<InodeId> snapshots = new ArrayList<>();
  private final Map<Errno, Integer> refusals = new EnumMap<>(Errno.class);
  private SplittableRandom random = new SplittableRandom(0);
  private long runs;
  private String last = "";

  static IntStream seeds() {
    return IntStream.range(FIRST_SEED, FIRST_SEED + SEEDS);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void limitsHoldAndRemovedTreesComeBack(int seed) {
    random = new SplittableRandom(seed);
    tree.set(SettingsOwner.of(home), Setting.TRASH, 7);
    tree.set(SettingsOwner.user(1), Setting.QUOTA, 150);
    for (String name : List.of("a", "b")) {
      InodeId limited = tree.make(home, name, FileType.DIRECTORY);
      tree.set(SettingsOwner.of(limited), Setting.QUOTA, 120);
      tree.set(SettingsOwner.of(limited), Setting.QUOTA_FILES, 12);
      tree.set(SettingsOwner.of(tree.make(limited, "a", FileType.DIRECTORY)), Setting.QUOTA, 60);
    }
    for (int step = 0; step < STEPS; step++) {
      change();
      checkQuotas(false);
    }
    settle();
    checkQuotas(true);
    assertThat(refusals).containsKey(Errno.EDQUOT);
    purge(Long.MAX_VALUE);
    assertThat(tree.walk(InodeId.ROOT).keySet()).noneMatch(path -> path.startsWith(TRASH + "/"));
    assertThat(tree.problems()).isEmpty();
  }

  private void change() {
    int choice = random.nextInt(40);
    last = "case " + choice;
    switch (choice) {
      case 0, 1 -> removeTreeAndMoveItBack();
      case 2 -> removeTree(any(directories(home)));
      case 3 -> snapshots.add(tree.snapshot(home, "s" + tree.commits()));
      case 4 -> restore();
      case 5 -> purge(random.nextLong(1 + new StateFacts(tree.state()).orphanSequence()));
      case 6, 7 -> open.add(any(files(home)).inode());
      case 8 -> {
        open.removeIf(_ -> random.nextBoolean());
        report();
      }
      case 9, 10, 11 -> leaderWorks();
      case 12 -> assertThat(tree.problems()).isEmpty();
      default -> {
        Mutation mutation = anyMutation();
        last = mutation.toString();
        Errno errno = tree.send(List.of(mutation)).getFirst().errno();
        refusals.merge(errno, 1, Integer::sum);
        report(); // as a mount does before its next change
      }
    }
  }

  /** Also in the trash, and out of it. Many are refused. */
  private Mutation anyMutation() {
    InodeId top = random.nextInt(5) == 0 ? InodeId.ROOT : home;
    InodeId directory = any(directories(top)).inode();
    InodeId other = any(directories(random.nextInt(9) == 0 ? InodeId.ROOT : home)).inode();
    FileName name = FileName.of(any(NAMES));
    return switch (random.nextInt(15)) {
      case 0 -> byAnyUser(tree.node(directory, name.toString(), FileType.DIRECTORY));
      case 1, 2, 3 -> byAnyUser(tree.node(directory, name.toString(), FileType.REGULAR));
      case 4, 5, 6, 7 -> grow(any(files(top)).inode());
      case 8 -> grow(open.isEmpty() ? home : any(List.copyOf(open)));
      case 9, 10 -> new Mutation.Link(any(files(top)).inode(), other, name, Credentials.ROOT);
      case 11 -> new Mutation.Unlink(directory, name, Credentials.ROOT, ++runs);
      case 12 ->
          new Mutation.SetAttributes(
              any(files(top)).inode(),
              AttributeChange.ofOwner(1 + random.nextInt(3), 1),
              Credentials.ROOT);
      default -> rename(directory, name, other);
    };
  }

  private Mutation rename(InodeId from, FileName name, InodeId to) {
    FileName newName = FileName.of(any(NAMES));
    Node target = Node.lookUp(tree, to, newName);
    int flags = random.nextInt(3);
    boolean replacesOpen = flags == 0 && target != null && open.contains(target.inode());
    return new Mutation.Rename(
        from,
        name,
        to,
        newName,
        replacesOpen ? Mutation.Rename.REPLACES_OPEN : flags,
        Credentials.ROOT);
  }

  private Mutation byAnyUser(Mutation.MakeNode node) {
    var user = new Credentials(1 + random.nextInt(3), 1, List.of());
    return new Mutation.MakeNode(
        node.parent(), node.name(), node.inode(), node.mode(), 0, node.target(), user, true);
  }

  private Mutation grow(InodeId file) {
    return tree.write(file, 100L * random.nextInt(20), 1 + random.nextInt(15));
  }

  private void removeTreeAndMoveItBack() {
    Map<String, Attributes> all = tree.walk(home);
    String path = any(all.keySet().stream().filter(one -> isDirectory(all.get(one))).toList());
    if (path.equals(".")) {
      return;
    }
    settle(); // hard links that are on their way would change the comparison
    Attributes top = Objects.requireNonNull(all.get(path));
    Answer.Listing before = listing(top.inode());
    List<Object> image = image(top.inode());
    removeTree(top);
    settle();
    Map<String, Attributes> trash = tree.walk(InodeId.ROOT);
    InodeId back =
        Objects.requireNonNull(trash.get(TRASH + "/2033-05-18/home/" + path), path).inode();
    FileName name = FileName.of(path.substring(path.lastIndexOf('/') + 1));
    tree.mutate(
        new Mutation.Rename(
            listing(back).parent(), name, before.parent(), name, 0, Credentials.ROOT));
    assertThat(image(back)).isEqualTo(image);
    checkQuotas(true);
  }

  private List<Object> image(InodeId top) {
    Map<String, Object> identities = new TreeMap<>();
    tree.walk(top)
        .forEach(
            (path, node) -> {
              Map<Setting, Long> settings = tree.settings(node.inode());
              identities.put(path, isDirectory(node) ? settings : node.inode());
            });
    return List.of(tree.image(top), identities);
  }

  /** As rm -r does, while the leader brings in what is removed already. */
  private void removeTree(Attributes top) {
    if (!top.inode().equals(home)) {
      InodeId parent = listing(top.inode()).parent();
      listing(parent).entries().stream()
          .filter(entry -> entry.inode().equals(top.inode()))
          .forEach(entry -> remove(parent, entry, ++runs));
    }
  }

  private void remove(InodeId parent, DirectoryEntry entry, long run) {
    if (entry.type() == FileType.DIRECTORY) {
      long contentRun = ++runs;
      listing(entry.inode()).entries().forEach(child -> remove(entry.inode(), child, contentRun));
      tree.mutate(
          new Mutation.RemoveDirectory(parent, entry.name(), Credentials.ROOT, run, contentRun));
    } else {
      tree.mutate(new Mutation.Unlink(parent, entry.name(), Credentials.ROOT, run));
    }
    report();
    if (random.nextInt(3) == 0) {
      leaderWorks();
    }
  }

  private void restore() {
    if (snapshots.isEmpty()) {
      return;
    }
    settle();
    InodeId wanted = any(snapshots);
    InodeId current = tree.snapshot(home, "s" + tree.commits());
    try {
      assertThat(tree.restore(wanted, current)).isEmpty();
      assertThat(tree.image(home)).isEqualTo(tree.image(wanted));
    } catch (FsException e) {
      assertThat(e).hasMessageContaining("would have to hold");
      assertThat(tree.image(home)).isEqualTo(tree.image(current));
    }
  }

  private void purge(long sequence) {
    TrashSweep sweep = new TrashSweep(tree.state(), 0, sequence, _ -> false);
    while (!sweep.isDone()) {
      tree.system(new Mutation.Trash(sweep.next(tree.state())));
    }
    report();
  }

  private void report() {
    tree.mutate(
        new Mutation.ReportHeld(new StateFacts(tree.state()).orphanSequence(), List.copyOf(open)));
  }

  private void leaderWorks() {
    report();
    boolean _ = tree.arrive(intake);
    tree.system(new Mutation.CollectOrphans(100));
  }

  private void settle() {
    open.clear();
    for (int idle = 0; idle < 2; idle = tree.arrive(intake) ? 0 : idle + 1) {
      tree.upkeep();
    }
    TrashState trash = Objects.requireNonNull(TrashState.read(tree.state()));
    assertThat(trash.pending()).isZero();
    Map<Attributes, Integer> liveLinks = new HashMap<>();
    tree.walk(InodeId.ROOT)
        .forEach(
            (path, node) -> {
              if (!isDirectory(node) && !path.startsWith(TRASH + "/")) {
                liveLinks.merge(node, 1, Integer::sum);
              }
            });
    liveLinks.forEach(
        (file, links) -> assertThat(file.liveLinks()).as("links of %s", file).isEqualTo(links));
  }

  /**
   * Counts each file under every quota that any of its links lies under.
   *
   * @param isSettled whether no file without a name counts
   */
  private void checkQuotas(boolean isSettled) {
    for (QuotaStatus status : QuotaListing.all(tree::query)) {
      Quota quota = status.quota();
      if (status.ownerName().startsWith("/" + TRASH)) {
        if (quota.bytesLeft() < 0) {
          grownWhileRemoved.add(quota.owner());
        }
        continue;
      }
      if (grownWhileRemoved.contains(quota.owner())) {
        continue; // it is given back all the same
      }
      boolean isUser = quota.owner().kind() == SettingsOwner.Kind.USER;
      InodeId top = isUser ? InodeId.ROOT : new InodeId(quota.owner().id());
      List<Attributes> counted =
          tree.walk(top).values().stream()
              .filter(node -> isUser ? node.uid() == quota.owner().id() : !node.inode().equals(top))
              .distinct()
              .toList();
      long bytes = counted.stream().mapToLong(node -> node.content().allocatedBytes()).sum();
      assertThat(
              List.of(
                  quota.bytes() - status.removed().bytes() - bytes,
                  quota.bytesLeft(),
                  quota.filesLeft()))
          .as("uncounted, bytes left and files left of %s after %s", quota, last)
          .allMatch(amount -> amount >= 0);
      if (!isUser) {
        assertThat(quota.files() - status.removed().files())
            .as("named files after %s", last)
            .isEqualTo(counted.size());
      }
      if (isSettled) {
        assertThat(quota)
            .extracting(Quota::bytes, Quota::files)
            .containsExactly(bytes, (long) counted.size());
      }
    }
  }

  private Answer.Listing listing(InodeId directory) {
    return (Answer.Listing)
        tree.query(new Query.ReadDirectory(directory, 0, Query.PAGE_MAX, false));
  }

  private List<Attributes> directories(InodeId top) {
    return tree.walk(top).values().stream().filter(DataServicesModelTest::isDirectory).toList();
  }

  /** The top itself if there is no file, so that the change is refused. */
  private List<Attributes> files(InodeId top) {
    Collection<Attributes> all = tree.walk(top).values();
    List<Attributes> files = all.stream().filter(node -> !isDirectory(node)).toList();
    return files.isEmpty() ? List.of(all.iterator().next()) : files;
  }

  private static boolean isDirectory(@Nullable Attributes node) {
    return node != null && node.type() == FileType.DIRECTORY;
  }

  private <T> T any(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }
}
