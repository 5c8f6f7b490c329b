package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.fake.FakeCluster;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Folders are listed before the servers have heard of their names, and as these will list them. */
class DirtyListingTest {
  private static final NewMode DIRECTORY = NewMode.of(FileType.DIRECTORY.modeBits() | 0755);
  private static final Credentials WHO = Credentials.ROOT;
  private static final int NAMES = 12;
  private static final int STEPS = 200;

  private final FakeCluster cluster = new FakeCluster(1);
  private final TestClient client = new TestClient(cluster);
  private final Vfs vfs = client.vfs;

  private record Listed(String name, long cookie, InodeId inode) {}

  /** The top folder is leased and all known, and so is that there is room. */
  @BeforeEach
  void lease() {
    cluster.spareBytes(1L << 40);
    make(InodeId.ROOT, "old");
    assertThat(client.names(InodeId.ROOT)).containsExactly("old");
  }

  @AfterEach
  void close() {
    client.close();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void namesComeWithTheCookiesThatTheServersWillGive(long seed) {
    Random random = new Random(seed);
    InodeId one = folder(InodeId.ROOT, "one");
    InodeId two = folder(one, "two");

    List<List<Listed>> foreseen =
        withoutServers(
            () -> {
              for (int i = 0; i < STEPS; i++) {
                change(random, random.nextBoolean() ? one : two, random.nextBoolean() ? one : two);
              }
              return List.of(list(vfs, one, 0), list(vfs, two, 0));
            });

    assertThat(foreseen).containsExactly(committed(one), committed(two));
  }

  @Test
  void aListingGoesOnBehindACookieThoughNamesHaveChanged() {
    InodeId folder = folder(InodeId.ROOT, "folder");
    List.of("a", "b", "c").forEach(name -> make(folder, name));
    long behindA = list(vfs, folder, 0).get(2).cookie();

    List<Listed> rest =
        withoutServers(
            () -> {
              vfs.unlink(folder, FileName.of("b"), WHO);
              make(folder, "d");
              return list(vfs, folder, behindA);
            });

    assertThat(rest).extracting(Listed::name).containsExactly("c", "d");
  }

  @Test
  void aFolderThatWasRenamedInItsPlaceIsStillListedFromMemory() {
    InodeId folder = folder(InodeId.ROOT, "before");
    make(folder, "a");

    List<Listed> foreseen =
        withoutServers(
            () -> {
              rename(InodeId.ROOT, "before", InodeId.ROOT, "after", 0);
              return list(vfs, folder, 0);
            });

    assertThat(foreseen).isEqualTo(committed(folder));
  }

  @Test
  void aFolderThatWasMovedTellsOfTheNewOneAbove() {
    InodeId above = folder(InodeId.ROOT, "above");
    InodeId folder = folder(InodeId.ROOT, "folder");

    List<Listed> foreseen =
        withoutServers(
            () -> {
              rename(InodeId.ROOT, "folder", above, "folder", 0);
              return list(vfs, folder, 0);
            });

    assertThat(foreseen.get(1).inode()).isEqualTo(above);
    assertThat(foreseen).isEqualTo(committed(folder));
  }

  @Test
  void aTreeIsMovedWithoutServersAndTakesItsLinkAlong() {
    InodeId from = folder(InodeId.ROOT, "from");
    InodeId to = folder(folder(InodeId.ROOT, "beside"), "to");
    InodeId tree = folder(from, "tree");
    InodeId _ = folder(tree, "inner");
    List<InodeId> touched = List.of(from, to, tree);

    List<Attributes> foreseen =
        withoutServers(
            () -> {
              rename(from, "tree", to, "tree", 0);
              return touched.stream().map(vfs::getAttributes).toList();
            });

    vfs.syncDirectory(InodeId.ROOT);
    assertThat(foreseen).extracting(Attributes::nlink).containsExactly(2, 3, 3);
    assertThat(foreseen).isEqualTo(touched.stream().map(cluster::attributes).toList());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFolderIsNotMovedIntoItselfWhetherTheWayUpIsKnownOrNot(boolean isKnown) {
    InodeId tree = folder(InodeId.ROOT, "tree");
    InodeId between = folder(tree, "between");
    InodeId inner = folder(between, "inner");
    if (!isKnown) { // the servers number this name, and the folder is not listed from here any more
      var _ = vfs.makeNode(between, FileName.of("p"), NewMode.of(FileType.FIFO.modeBits()), 0, WHO);
    }

    for (InodeId target : List.of(inner, tree)) {
      assertThatThrownBy(() -> rename(InodeId.ROOT, "tree", target, "loop", 0))
          .isInstanceOfSatisfying(
              FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EINVAL));
    }
  }

  @Test
  void aNameIsKnownToBeAbsentUntilItIsMade() {
    InodeId folder = folder(InodeId.ROOT, "folder");
    assertThat(vfs.isKnownAbsent(folder, FileName.of("a"))).isTrue();
    make(folder, "a");
    assertThat(vfs.isKnownAbsent(folder, FileName.of("a"))).isFalse();
  }

  @Test
  void afterAChangeThatTheServersHaveNumberedTheyAreAskedAgain() {
    InodeId folder = folder(InodeId.ROOT, "folder");
    List.of("a", "b").forEach(name -> make(folder, name));
    rename(folder, "a", folder, "c", Mutation.Rename.WHITEOUT);
    var _ = vfs.makeNode(folder, FileName.of("p"), NewMode.of(FileType.FIFO.modeBits()), 0, WHO);
    make(folder, "d");
    assertThat(list(vfs, folder, 0)).isEqualTo(committed(folder));
  }

  @Test
  void aNewNameInAnOldFolderGetsItsCookieFromTheServers() {
    make(InodeId.ROOT, "gone");
    vfs.unlink(InodeId.ROOT, FileName.of("gone"), WHO);
    assertThat(client.names(InodeId.ROOT)).containsExactly("old");
    make(InodeId.ROOT, "new");
    assertThat(list(vfs, InodeId.ROOT, 0)).isEqualTo(committed(InodeId.ROOT));
  }

  @Test
  void aFolderOfMoreThanAPageIsListedWhole() {
    InodeId folder = folder(InodeId.ROOT, "folder");
    for (int i = 0; i <= Query.PAGE_MAX; i++) {
      make(folder, "f" + i);
    }
    assertThat(client.names(folder)).hasSize(Query.PAGE_MAX + 1);
  }

  /** Makes, removes, links or renames a file, whichever can be done. */
  private void change(Random random, InodeId from, InodeId to) {
    String name = "f" + random.nextInt(NAMES);
    String other = "f" + random.nextInt(NAMES);
    InodeId source = inode(from, name);
    InodeId target = inode(to, other);
    if (source.equals(from)) {
      make(from, name);
    } else if (source.equals(target) || random.nextInt(3) == 0) {
      vfs.unlink(from, FileName.of(name), WHO);
    } else if (target.equals(to) && random.nextBoolean()) {
      var _ = vfs.link(source, to, FileName.of(other), WHO);
    } else {
      rename(from, name, to, other, 0);
    }
  }

  /** The folder itself if it has no such name. */
  private InodeId inode(InodeId folder, String name) {
    return client.names(folder).contains(name)
        ? vfs.lookup(folder, FileName.of(name)).inode()
        : folder;
  }

  private <T> T withoutServers(Supplier<T> work) {
    cluster.faults =
        message ->
            message instanceof Command || message instanceof Query.ReadDirectory
                ? FakeCluster.Fault.LOSE_REQUEST
                : FakeCluster.Fault.NONE;
    try {
      return work.get();
    } finally {
      cluster.faults = _ -> FakeCluster.Fault.NONE;
    }
  }

  private List<Listed> committed(InodeId folder) {
    vfs.syncDirectory(InodeId.ROOT);
    try (TestClient other = TestClient.library(cluster)) {
      return list(other.vfs, folder, 0);
    }
  }

  private InodeId folder(InodeId above, String name) {
    return vfs.makeNode(above, FileName.of(name), DIRECTORY, 0, WHO).inode();
  }

  private void make(InodeId folder, String name) {
    vfs.release(vfs.create(folder, FileName.of(name), NewMode.of(0644), TestClient.CREATE, WHO));
  }

  private void rename(InodeId from, String name, InodeId to, String newName, int flags) {
    vfs.rename(from, FileName.of(name), to, FileName.of(newName), flags, WHO);
  }

  private static List<Listed> list(Vfs by, InodeId folder, long behind) {
    List<Listed> all = new ArrayList<>();
    Vfs.OpenDirectory open = by.openDirectory(folder);
    by.readDirectory(
        open,
        behind,
        (name, cookie, attributes) ->
            all.add(
                new Listed(new String(name, StandardCharsets.UTF_8), cookie, attributes.inode())));
    by.releaseDirectory(open);
    return all;
  }
}
