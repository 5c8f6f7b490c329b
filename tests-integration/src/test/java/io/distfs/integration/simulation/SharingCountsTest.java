package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.vfs.Vfs;
import io.distfs.server.assembly.ServerParts;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.transport.MessageKind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commits and recalls of two mounts that use the same inodes. */
@InSimulatedTime
class SharingCountsTest {
  private static final int TURNS = 50;
  private static final int FILES = 600;
  private static final String SUBDIRECTORY = "shared";
  private static final Duration ENTRY_TIMEOUT = Duration.ofMillis(500);

  @TempDir private Path directory;

  /** Two mounts, with their requests since the last {@link #reset}. */
  private final class Pair {
    final CrowdMember first;
    final CrowdMember second;
    private final List<MessageKind> requests = new ArrayList<>();

    Pair(SimulatedNetwork network) {
      this(network, CrowdMember.Type.MOUNT);
    }

    Pair(SimulatedNetwork network, CrowdMember.Type type) {
      Cluster cluster =
          new Cluster(
              network.simulator,
              Scenario.parse("session_seconds 20\ncapacity_mib 32768"),
              directory,
              new Coverage(false),
              () -> ServerParts.USUAL);
      cluster.startServers();
      first = observed(new CrowdMember(cluster, 0, type));
      second = observed(new CrowdMember(cluster, 1, type));
      settle();
    }

    private CrowdMember observed(CrowdMember mount) {
      mount.host.observers.add(
          (kind, isResponse) -> {
            if (!isResponse) {
              requests.add(kind);
            }
          });
      return mount;
    }

    /** Until the write leases have ended. */
    void settle() {
      Cluster.sleep(Duration.ofSeconds(15));
      reset();
    }

    void reset() {
      requests.clear();
    }

    /** Counts {@link #TURNS} turns, after a few in which the leader learns the pattern. */
    void repeat(IntConsumer turn) {
      IntStream.range(0, 10).forEach(turn);
      reset();
      IntStream.range(10, 10 + TURNS).forEach(turn);
    }

    int commits() {
      return Collections.frequency(requests, MessageKind.LEASED_MUTATE);
    }

    int queries() {
      return Collections.frequency(requests, MessageKind.LEASED_QUERY);
    }

    /** One response may release many leases. */
    int recallRounds() {
      return Collections.frequency(requests, MessageKind.RECALLED);
    }

    InodeId subdirectory() {
      Attributes made =
          first.call(
              vfs ->
                  vfs.makeNode(
                      InodeId.ROOT,
                      FileName.of(SUBDIRECTORY),
                      SimulatedKernel.DIRECTORY,
                      0,
                      Credentials.ROOT));
      settle();
      return made.inode();
    }

    /** Files of the first mount, whose attributes both have cached. */
    List<InodeId> sharedTree() {
      List<InodeId> files =
          IntStream.range(0, FILES).mapToObj(n -> create(first, "f" + n, n, 1)).toList();
      settle();
      for (CrowdMember mount : List.of(first, second)) {
        mount.run(vfs -> new SimulatedKernel(vfs, Duration.ZERO).list(InodeId.ROOT));
      }
      reset();
      return files;
    }
  }

  private static InodeId create(CrowdMember mount, String name, int value, int writes) {
    return create(mount, InodeId.ROOT, name, value, writes);
  }

  private static InodeId create(
      CrowdMember mount, InodeId parent, String name, int value, int writes) {
    return mount.call(
        vfs -> {
          Vfs.OpenFile file =
              vfs.create(
                  parent,
                  FileName.of(name),
                  SimulatedKernel.FILE,
                  SimulatedKernel.READ_WRITE,
                  Credentials.ROOT);
          writeAndClose(vfs, file, value, writes);
          return file.inode();
        });
  }

  private static void overwrite(CrowdMember mount, InodeId inode, int value, int writes) {
    mount.run(
        vfs ->
            writeAndClose(
                vfs, vfs.open(inode, SimulatedKernel.READ_WRITE, Credentials.ROOT), value, writes));
  }

  private static void writeAndClose(Vfs vfs, Vfs.OpenFile file, int value, int writes) {
    for (int i = 0; i < writes; i++) {
      int _ = vfs.write(file, 0, ByteBuffer.wrap(new byte[] {(byte) value}));
    }
    vfs.closeDescriptor(file, 0);
    vfs.release(file);
  }

  private static void assertReads(CrowdMember mount, String name, int value) {
    byte[] content =
        mount.call(
            vfs -> {
              SimulatedKernel kernel = new SimulatedKernel(vfs, Duration.ZERO);
              return kernel.content(kernel.requireEntry(InodeId.ROOT, name));
            });
    assertThat(content).containsExactly((byte) value);
  }

  /** Resolves a path through the subdirectory as Linux does, with a check of its permissions. */
  private static @Nullable InodeId walk(CrowdMember mount, String name) {
    return mount
        .call(
            vfs -> {
              SimulatedKernel kernel = new SimulatedKernel(vfs, ENTRY_TIMEOUT);
              InodeId shared = kernel.requireEntry(InodeId.ROOT, SUBDIRECTORY);
              Attributes _ = kernel.stat(shared);
              return Optional.ofNullable(kernel.lookUp(shared, name));
            })
        .orElse(null);
  }

  private static void chmod(CrowdMember mount, List<InodeId> files) {
    mount.run(
        vfs -> {
          files.forEach(
              file -> vfs.setAttributes(file, AttributeChange.ofMode(0600), Credentials.ROOT));
          vfs.syncAll();
        });
  }

  @Test
  void anOverwriteThatAnotherMountReadsCostsOneCommitAndOneRecall(SimulatedNetwork network) {
    Pair pair = new Pair(network);
    InodeId file = create(pair.first, "file", 0, 1);

    pair.repeat(
        n -> {
          overwrite(pair.first, file, n, 1);
          assertReads(pair.second, "file", n);
        });

    assertThat(pair.recallRounds()).as("the reader needs its lease for pages").isEqualTo(TURNS);
    assertThat(pair.commits()).isEqualTo(TURNS);
    assertThat(pair.queries()).isEqualTo(TURNS);
  }

  @Test
  void anOverwriteCostsOneQueryAlsoBehindACachedDentry(SimulatedNetwork network) {
    Pair pair = new Pair(network);
    InodeId file = create(pair.first, "file", 0, 1);

    pair.repeat(
        n -> {
          overwrite(pair.first, file, n, 1);
          pair.second.run(
              vfs -> {
                SimulatedKernel kernel = new SimulatedKernel(vfs, Duration.ZERO);
                assertThat(kernel.stat(file).size()).isOne();
                assertThat(kernel.content(file)).containsExactly((byte) n);
              });
        });

    assertThat(pair.queries()).isEqualTo(TURNS);
  }

  @Test
  void aPolledNewFileCostsFourQueries(SimulatedNetwork network) {
    Pair pair = new Pair(network);
    InodeId shared = pair.subdirectory();

    pair.repeat(
        n -> {
          assertThat(walk(pair.second, "f" + n)).isNull();
          InodeId file = create(pair.first, shared, "f" + n, n, 1);
          assertThat(walk(pair.second, "f" + n)).isEqualTo(file);
          byte[] content =
              pair.second.call(vfs -> new SimulatedKernel(vfs, Duration.ZERO).content(file));
          assertThat(content).containsExactly((byte) n);
        });

    assertThat(pair.queries()).isLessThanOrEqualTo(4 * TURNS);
  }

  @Test
  void aCreateInTurnCostsThreeQueries(SimulatedNetwork network) {
    Pair pair = new Pair(network);
    InodeId shared = pair.subdirectory();

    pair.repeat(
        n -> {
          CrowdMember mount = n % 2 == 0 ? pair.first : pair.second;
          assertThat(walk(mount, "f" + n)).isNull();
          Attributes _ = mount.call(vfs -> vfs.getAttributes(shared)); // for the right to write
          InodeId _ = create(mount, shared, "f" + n, n, 1);
        });

    assertThat(pair.queries()).isLessThanOrEqualTo(3 * TURNS);
  }

  @Test
  void anUnleasedDirectoryIsNotFoundAfterItsRename(SimulatedNetwork network) {
    Pair pair = new Pair(network);
    InodeId shared = pair.subdirectory();
    pair.repeat(
        n -> {
          InodeId file = create(pair.first, shared, "f" + n, n, 1);
          assertThat(walk(pair.second, "f" + n)).isEqualTo(file);
        });
    Function<Duration, Boolean> isFound =
        age ->
            pair.second.call(
                vfs ->
                    vfs.unleasedDirectory(InodeId.ROOT, FileName.of(SUBDIRECTORY), age.toNanos())
                        != null);
    assertThat(isFound.apply(ENTRY_TIMEOUT)).isTrue();
    assertThat(isFound.apply(Duration.ZERO)).isFalse();

    pair.first.run(
        vfs ->
            new SimulatedKernel(vfs, Duration.ZERO)
                .rename(InodeId.ROOT, SUBDIRECTORY, InodeId.ROOT, "moved"));

    assertThat(isFound.apply(ENTRY_TIMEOUT)).isFalse();
  }

  @Test
  void writesInTurnCostOneCommitAndOneRecall(SimulatedNetwork network) {
    Pair pair = new Pair(network);
    InodeId file = create(pair.first, "file", 0, 1);

    pair.repeat(
        n -> {
          overwrite(n % 2 == 0 ? pair.first : pair.second, file, n, 1);
          assertReads(n % 2 == 0 ? pair.second : pair.first, "file", n);
        });

    assertThat(pair.recallRounds()).as("the reader needs its lease for pages").isEqualTo(TURNS);
    assertThat(pair.commits()).isEqualTo(TURNS);
  }

  @Test
  void aNewFileThatAnotherMountReadsCostsACommitForEachCallAndNoRecall(SimulatedNetwork network) {
    Pair pair = new Pair(network);

    pair.repeat(
        n -> {
          InodeId _ = create(pair.first, "f" + n, n, 1);
          assertReads(pair.second, "f" + n, n);
        });

    assertThat(pair.recallRounds()).isZero();
    assertThat(pair.commits()).isEqualTo(2 * TURNS);
    assertThat(pair.queries()).isLessThanOrEqualTo(TURNS);
  }

  @Test
  void withoutWriteBehindAFileCostsOneCommit(SimulatedNetwork network) {
    Pair pair = new Pair(network, CrowdMember.Type.WITHOUT_WRITE_BEHIND);
    pair.first.run(vfs -> new SimulatedKernel(vfs, Duration.ZERO).list(InodeId.ROOT));

    pair.repeat(n -> create(pair.first, "f" + n, n, 3));

    assertThat(pair.commits()).isEqualTo(TURNS);
    assertThat(pair.queries()).isZero();
  }

  @Test
  void withoutWriteBehindCreatesInTurnCostTwoCommitsAndNoRecall(SimulatedNetwork network) {
    Pair pair = new Pair(network, CrowdMember.Type.WITHOUT_WRITE_BEHIND);

    pair.repeat(n -> create(n % 2 == 0 ? pair.first : pair.second, "f" + n, n, 1));

    assertThat(pair.commits()).isEqualTo(2 * TURNS);
    assertThat(pair.recallRounds()).isZero();
  }

  @Test
  void changesInRandomOrderCostAboutOneCommitEach(SimulatedNetwork network) {
    Pair pair = new Pair(network);
    List<InodeId> files = new ArrayList<>(pair.sharedTree());
    Collections.shuffle(files, new Random(1));

    chmod(pair.first, files.subList(0, TURNS));

    assertThat(pair.commits()).isLessThanOrEqualTo(TURNS + TURNS / 10);
  }

  @Test
  void newFilesOfManyWritesKeepWriteBehind(SimulatedNetwork network) {
    Pair pair = new Pair(network);

    pair.repeat(
        n -> {
          InodeId _ = create(pair.first, "f" + n, n, 20);
          assertReads(pair.second, "f" + n, n);
        });

    assertThat(pair.commits()).isLessThanOrEqualTo(2 * TURNS);
  }

  @Test
  void aWriterThatGoesOnAloneGetsItsLeaseBack(SimulatedNetwork network) {
    Pair pair = new Pair(network);
    InodeId file = create(pair.first, "file", 0, 1);
    pair.repeat(
        n -> {
          overwrite(pair.first, file, n, 1);
          assertReads(pair.second, "file", n);
        });
    pair.reset();

    overwrite(pair.first, file, 1, 1000);

    assertThat(pair.commits()).isLessThanOrEqualTo(3);
  }

  @Test
  void aMountThatReadsADirectoryOftenGetsItsLeaseBack(SimulatedNetwork network) {
    Pair pair = new Pair(network);
    pair.repeat(
        n -> {
          InodeId _ = create(pair.first, "f" + n, n, 1);
          assertReads(pair.second, "f" + n, n);
        });
    pair.reset();

    pair.second.run(vfs -> IntStream.range(0, 1000).forEach(_ -> vfs.getAttributes(InodeId.ROOT)));

    assertThat(pair.queries()).isLessThan(20);
  }

  @Test
  void changingATreeThatAnotherMountHasReadRecallsInBatches(SimulatedNetwork network) {
    Pair pair = new Pair(network);
    List<InodeId> files = pair.sharedTree();

    chmod(pair.first, files);

    assertThat(pair.recallRounds()).isLessThan(15);
    assertThat(pair.commits()).isLessThan(30);
    List<Integer> modes =
        pair.second.call(
            vfs -> files.stream().map(file -> vfs.getAttributes(file).mode() & 0777).toList());
    assertThat(modes).containsOnly(0600);
  }

  @Test
  void removingATreeThatAnotherMountHasReadRecallsInBatches(SimulatedNetwork network) {
    Pair pair = new Pair(network);
    List<InodeId> _ = pair.sharedTree();

    IntStream.range(0, FILES).forEach(n -> pair.first.unlink(InodeId.ROOT, "f" + n));
    pair.first.run(Vfs::syncAll);

    assertThat(pair.recallRounds()).isLessThan(15);
    assertThat(pair.commits()).isLessThan(30);
  }

  @Test
  void removingATreeAsNodeDoesTakesFewCommits(SimulatedNetwork network) {
    Pair pair = new Pair(network);
    int directories = pair.first.call(vfs -> plant(vfs, InodeId.ROOT, 3));
    pair.settle();

    pair.second.run(
        vfs -> {
          emptyByLevels(vfs, List.of(InodeId.ROOT));
          vfs.syncAll();
        });

    assertThat(pair.commits()).isLessThan(directories / 5);
    pair.first.run(
        vfs -> assertThat(new SimulatedKernel(vfs, Duration.ZERO).list(InodeId.ROOT)).isEmpty());
  }

  /** Two files and six subdirectories in each directory. Returns the number of directories. */
  private static int plant(Vfs vfs, InodeId top, int levels) {
    for (String name : List.of("a", "b")) {
      Attributes _ =
          vfs.makeNode(top, FileName.of(name), SimulatedKernel.FILE, 0, Credentials.ROOT);
    }
    int count = 1;
    for (int i = 0; i < 6 && levels > 0; i++) {
      FileName name = FileName.of("d" + i);
      Attributes below = vfs.makeNode(top, name, SimulatedKernel.DIRECTORY, 0, Credentials.ROOT);
      count += plant(vfs, below.inode(), levels - 1);
    }
    return count;
  }

  /** As {@code npm ci}: breadth first, and with a first rmdir that fails. */
  private static void emptyByLevels(Vfs vfs, List<InodeId> level) {
    SimulatedKernel kernel = new SimulatedKernel(vfs, Duration.ZERO);
    List<InodeId> below = new ArrayList<>();
    List<Runnable> rmdirs = new ArrayList<>();
    for (InodeId parent : level) {
      kernel
          .list(parent)
          .forEach(
              (name, entry) -> {
                if (entry.type() == FileType.DIRECTORY) {
                  Runnable rmdir =
                      () -> vfs.removeDirectory(parent, FileName.of(name), Credentials.ROOT);
                  assertThatThrownBy(rmdir::run).hasMessageContaining("ENOTEMPTY");
                  rmdirs.add(rmdir);
                  below.add(entry.inode());
                } else {
                  kernel.unlink(parent, name);
                }
              });
    }
    if (!below.isEmpty()) {
      emptyByLevels(vfs, below);
    }
    rmdirs.forEach(Runnable::run);
  }

  @Test
  void aShortRunLeavesMostOfAnotherMountsCache(SimulatedNetwork network) {
    Pair pair = new Pair(network);
    List<InodeId> files = pair.sharedTree();

    IntStream.range(0, 5).forEach(n -> pair.first.unlink(InodeId.ROOT, "f" + n));
    pair.settle();
    pair.second.run(vfs -> files.subList(30, FILES).forEach(vfs::getAttributes));

    assertThat(pair.queries()).isZero();
  }
}
