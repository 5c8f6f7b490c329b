package io.distfs.client.tree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.InodeFlags;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Diff, clone and restore on the real state machine, against walks of whole trees. */
class TreeOperationsTest {
  private static final Credentials ROOT = Credentials.ROOT;
  private static final List<String> NAMES = List.of("a", "a.b", "b", "c");

  private final MemoryTree tree = new MemoryTree();
  private final InodeId home = tree.make(InodeId.ROOT, "home", FileType.DIRECTORY);
  private final List<String> failures = new ArrayList<>();

  @AfterEach
  void stateIsSound() {
    assertThat(tree.problems()).isEmpty();
  }

  private InodeId snapshot() {
    return tree.snapshot(home, "s" + tree.commits());
  }

  private List<String> diff(InodeId before, InodeId after) {
    List<String> lines = new ArrayList<>();
    new TreeDiff(tree, before, after)
        .forEach(
            entry ->
                lines.add(
                    entry.sign()
                        + " "
                        + FileName.printable(entry.path())
                        + (entry.isDirectory() ? "/" : "")));
    return lines;
  }

  private void restore(InodeId wanted, String... path) {
    failures.addAll(tree.restore(wanted, snapshot(), path));
  }

  private InodeId cloneOf(InodeId source) {
    FileName name = FileName.of("clone" + tree.commits());
    new TreeClone(tree, InodeId.ROOT, name).from(source, _ -> {});
    return Objects.requireNonNull(Node.lookUp(tree, InodeId.ROOT, name)).inode();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void randomHistoriesAreComparedClonedAndRestored(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<InodeId> snapshots = new ArrayList<>();
    for (int round = 0; round < 12; round++) {
      tree.snapshot(InodeId.ROOT, "between");
      for (int left = round == 0 ? 150 : random.nextInt(30); left > 0; left--) {
        tree.send(List.of(anyChange(random)));
      }
      snapshots.add(snapshot());
      tree.mutate(new Mutation.DeleteSnapshot(InodeId.ROOT, FileName.of("between")));
      if (random.nextBoolean()) {
        tree.upkeep();
      }
      InodeId earlier = any(random, snapshots);
      assertThat(diff(earlier, snapshots.getLast()))
          .isEqualTo(naiveDiff(earlier, snapshots.getLast()));
      assertThat(diff(snapshots.getLast(), earlier))
          .isEqualTo(naiveDiff(snapshots.getLast(), earlier));
      if (round % 3 == 2) {
        restoreDespiteInterruption(earlier, random.nextInt(40));
        assertThat(tree.image(home)).isEqualTo(tree.image(earlier));
      }
    }
    long blocks = tree.blocks();
    InodeId source = any(random, snapshots);
    assertThat(tree.image(cloneOf(source))).isEqualTo(tree.image(source));
    assertThat(tree.blocks()).isEqualTo(blocks);
    assertThat(failures).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"16, 1300", "17, 12"})
  void aDeepTreeIsClonedInFewCommitsWhereTheLevelAllows(int level, int commitsMax) {
    MemoryTree deep = new MemoryTree(level);
    InodeId top = deep.make(InodeId.ROOT, "top", FileType.DIRECTORY);
    deep.set(SettingsOwner.of(InodeId.ROOT), Setting.QUOTA_FILES, 1_000_000);
    InodeId file = deep.make(top, "f", FileType.REGULAR);
    InodeId bottom = top;
    for (int depth = 0; depth < 600; depth++) {
      bottom = deep.make(bottom, "d", FileType.DIRECTORY);
    }
    deep.mutate(new Mutation.Link(file, bottom, FileName.of("f"), ROOT));
    InodeId source = deep.snapshot(top, "s");
    long before = deep.commits();

    new TreeClone(deep, InodeId.ROOT, FileName.of("copy")).from(source, _ -> {});

    assertThat(deep.commits() - before).isLessThanOrEqualTo(commitsMax);
    Node copy = Objects.requireNonNull(Node.lookUp(deep, InodeId.ROOT, FileName.of("copy")));
    assertThat(deep.image(copy.inode())).isEqualTo(deep.image(source));
    assertThat(deep.problems()).isEmpty();
  }

  private void restoreDespiteInterruption(InodeId wanted, int after) {
    tree.sendsLeft = after;
    try {
      restore(wanted);
    } catch (FsException e) {
      assertThat(e.errno()).isEqualTo(Errno.ETIMEDOUT);
      restore(wanted);
    }
    tree.sendsLeft = Long.MAX_VALUE;
  }

  private static <T> T any(SplittableRandom random, List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  /** Anywhere, so that inodes also enter and leave the tree. Many are refused. */
  private Mutation anyChange(SplittableRandom random) {
    List<Attributes> all =
        List.copyOf(tree.walk(random.nextInt(4) == 0 ? InodeId.ROOT : home).values());
    List<InodeId> directories =
        all.stream()
            .filter(node -> node.type() == FileType.DIRECTORY)
            .map(Attributes::inode)
            .toList();
    InodeId directory = any(random, directories);
    InodeId inode = any(random, all).inode();
    FileName name = FileName.of(any(random, NAMES));
    return switch (random.nextInt(14)) {
      case 0 -> tree.node(directory, name.toString(), FileType.DIRECTORY);
      case 1, 2 -> tree.node(directory, name.toString(), FileType.REGULAR);
      case 3 -> tree.node(directory, name.toString(), any(random, List.of(FileType.values())));
      case 4, 5 -> new Mutation.Link(inode, directory, name, ROOT);
      case 6 -> new Mutation.Unlink(directory, name, ROOT);
      case 7 -> new Mutation.RemoveDirectory(directory, name, ROOT);
      case 8, 9 ->
          new Mutation.Rename(
              directory,
              name,
              any(random, directories),
              FileName.of(any(random, NAMES)),
              random.nextInt(3),
              ROOT);
      case 10 -> tree.write(inode, 100 + random.nextInt(9), 2);
      case 11 ->
          new Mutation.WriteData(
              inode,
              List.of(new InlineSegment(0, ByteString.of("v" + random.nextInt(9)))),
              List.of(),
              Timestamp.EPOCH);
      case 12 ->
          new Mutation.SetXattr(
              inode, ByteString.of("user." + name), ByteString.of("v" + random.nextInt()), 0, ROOT);
      default ->
          new Mutation.SetAttributes(
              inode,
              new AttributeChange(
                  random.nextInt(010000), random.nextInt(3), random.nextInt(3), null, null, null),
              ROOT);
    };
  }

  private List<String> naiveDiff(InodeId from, InodeId to) {
    Map<String, Attributes> before = tree.walk(from);
    Map<String, Attributes> after = tree.walk(to);
    List<String> lines = new ArrayList<>();
    after.forEach(
        (path, node) -> {
          Attributes old = before.get(path);
          if (old == null || !Node.of(old).isSame(Node.of(node))) {
            lines.add((old == null ? "+ " : "M ") + path + slash(node));
          }
        });
    before.forEach(
        (path, node) -> {
          Attributes parent =
              after.get(path.contains("/") ? path.substring(0, path.lastIndexOf('/')) : ".");
          if (!after.containsKey(path) && parent != null && parent.type() == FileType.DIRECTORY) {
            lines.add("- " + path + slash(node));
          }
        });
    lines.sort(Comparator.comparing(line -> line.substring(2)));
    return lines;
  }

  private static String slash(Attributes node) {
    return node.type() == FileType.DIRECTORY ? "/" : "";
  }

  @Test
  void workFollowsTheChangesNotTheTree() {
    tenChangesAmong(20);
  }

  @Test
  @Tag("full")
  void tenChangesAmongAHundredThousandFiles() {
    tenChangesAmong(1000);
  }

  private void tenChangesAmong(int filesPerDirectory) {
    List<InodeId> files = new ArrayList<>();
    for (int d = 0; d < 100; d++) {
      InodeId directory = tree.make(home, "d" + d, FileType.DIRECTORY);
      IntStream.range(0, filesPerDirectory)
          .forEach(f -> files.add(tree.make(directory, "f" + f, FileType.REGULAR)));
    }
    InodeId before = snapshot();
    IntStream.range(0, 10)
        .forEach(d -> tree.mutate(tree.write(files.get(d * filesPerDirectory), 0, 1)));
    assertThat(diff(before, snapshot())).hasSize(10).startsWith("M d0/f0");
    assertThat(tree.listings).isEqualTo(2 * 11);

    restore(before);
    Set<InodeId> kept = new HashSet<>(files);
    assertThat(tree.walk(home).values())
        .filteredOn(node -> kept.contains(node.inode()))
        .hasSize(files.size() - 10);
    long commits = tree.commits();
    cloneOf(before);
    assertThat(tree.commits() - commits).isLessThan(files.size() / 50);

    InodeId restored = snapshot();
    files
        .subList(files.size() - 1500, files.size())
        .forEach(file -> tree.mutate(tree.write(file, 0, 1)));
    assertThat(diff(restored, snapshot())).as("more than a page of changes").hasSize(1500);
  }

  @Test
  void longImmutableFileKeepsItsExtentsLinksAndCapability() {
    InodeId file = tree.make(home, "long", FileType.REGULAR);
    IntStream.range(0, 7).forEach(part -> tree.mutate(tree.write(file, part * 10_000L, 1000)));
    tree.mutate(new Mutation.SetAttributes(file, AttributeChange.ofSize(1L << 40), ROOT));
    tree.mutate(
        new Mutation.SetXattr(
            file, ByteString.of("security.capability"), ByteString.of("x"), 0, ROOT));
    tree.mutate(
        new Mutation.Link(
            file, tree.make(home, "d", FileType.DIRECTORY), FileName.of("link"), ROOT));
    tree.mutate(new Mutation.SetFlags(file, InodeFlags.IMMUTABLE, ROOT));
    tree.mutate(new Mutation.SetFlags(home, InodeFlags.IMMUTABLE, ROOT));
    assertThat(tree.image(cloneOf(snapshot()))).isEqualTo(tree.image(home));
  }

  @Test
  void onePathIsRestoredWithTheDirectoriesAboveItAndNothingElse() {
    InodeId directory = tree.make(home, "d", FileType.DIRECTORY);
    tree.make(directory, "f", FileType.REGULAR);
    tree.make(directory, "g", FileType.REGULAR);
    InodeId before = snapshot();
    tree.mutate(new Mutation.Rename(home, FileName.of("d"), home, FileName.of("e"), 0, ROOT));
    restore(before, "d", "f");
    assertThat(tree.walk(home)).containsOnlyKeys(".", "d", "d/f", "e", "e/f", "e/g");
  }

  @Test
  void whatCannotBeRemovedIsNamedAndTheRestIsRestored() {
    InodeId empty = snapshot();
    tree.mutate(
        new Mutation.SetFlags(
            tree.make(home, "immutable", FileType.REGULAR), InodeFlags.IMMUTABLE, ROOT));
    tree.snapshot(tree.make(home, "snapshotted", FileType.DIRECTORY), "own");
    tree.make(home, "usual", FileType.REGULAR);
    restore(empty);
    assertThat(failures).containsExactly("immutable", "snapshotted");
    assertThat(tree.walk(home)).containsOnlyKeys(".", "immutable", "snapshotted");
  }

  @Test
  void cloneCountsTowardsQuotasAndNamesItsRemainsAtALimit() {
    tree.mutate(tree.write(tree.make(home, "f", FileType.REGULAR), 0, 100));
    tree.mutate(
        new Mutation.ChangeSettings(SettingsOwner.of(InodeId.ROOT), Map.of(Setting.QUOTA, 700L)));
    tree.mutate(new Mutation.CountUsage());
    InodeId source = snapshot();
    cloneOf(source);
    assertThatThrownBy(() -> cloneOf(source))
        .hasMessageContaining("quota")
        .hasMessageContaining(".partial");
  }
}
