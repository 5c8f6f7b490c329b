package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.admin.AdminClient;
import io.distfs.integration.faults.ClusterCheck;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.ReleasedBuild;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Compression and deduplication as an administrator uses them, on three servers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SpaceSavingIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final long MIB = 1 << 20;

  private Path folder;
  private TestCluster cluster;
  private TestMount mount;
  private AdminClient admin;

  @BeforeAll
  void start(@TempDir Path shared) {
    folder = shared;
    cluster = TestCluster.admittingReleasedMounts(folder, 3);
    mount = TestMount.of(cluster, folder.resolve("mount"), "-o", "direct_io");
    admin = new AdminClient(HostPort.parseAll(cluster.addresses()));
    sh("seq -f 'line %g of a log' 900000 >$T/text; head -c 24M /dev/urandom >$T/noise");
  }

  @AfterAll
  void stop() {
    try (TestCluster _ = cluster;
        TestMount _ = mount;
        AdminClient _ = admin) {
      ClusterCheck.assertClean(cluster);
      sh("rm -rf ./*; sync .");
      await()
          .atMost(LIMIT)
          .ignoreException(FsException.class)
          .untilAsserted(
              () -> {
                assertThat(admin.savings()).isEqualTo(Answer.Savings.NONE);
                assertThat(admin.clusterState().reports())
                    .isNotEmpty()
                    .allMatch(member -> member.report().blocks() == 0);
              });
    }
  }

  /** Runs in the mount; $T is a local directory. */
  private String sh(String script) {
    return Shell.bash(
        "cd '%s'; T='%s'; PATH='%s':$PATH; %s"
            .formatted(mount.point(), folder, Checkout.file("bin"), script));
  }

  private Collection<BlockInfo> blocks(String name) {
    return admin
        .layout(new InodeId(Long.parseLong(sh("sync .; stat -c %i " + name).strip())))
        .blocks()
        .values();
  }

  private long storedBytes(String... names) {
    return Stream.of(names)
        .flatMap(name -> blocks(name).stream())
        .collect(Collectors.toMap(BlockInfo::block, BlockInfo::length, Math::max))
        .values()
        .stream()
        .mapToLong(Integer::longValue)
        .sum();
  }

  private void awaitMerges() {
    sh("sync .");
    await()
        .atMost(LIMIT)
        .ignoreException(FsException.class)
        .until(() -> admin.savings().dedupPendingBlocks() == 0);
  }

  @Test
  void badInputChangesNothing() {
    assertThat(sh("mkdir bad; distfs set bad dedup=on compression=gzip || echo status $?"))
        .contains("zstd", "status 2");
    assertThat(sh("distfs set $T dedup=on || echo status $?"))
        .contains("not on a DistFS mount", "status 3");
    assertThat(sh("distfs get bad dedup")).isEqualTo("off\n");
  }

  @Test
  void textShrinksAndStaysCompressedThroughCompaction() throws IOException {
    sh(
        "mkdir -p zstd/sub; distfs set zstd compression=on; cp $T/text zstd/sub; cp $T/text $T/holes");
    long stored = storedBytes("zstd/sub/text");
    assertThat(stored).isLessThan(Files.size(folder.resolve("text")) / 2);
    assertThat(sh("distfs get --json zstd/sub")).contains("\"zstd\"", "\"/zstd\"");
    assertThat(sh("cmp $T/text zstd/sub/text; distfs info --json zstd/sub/text"))
        .contains("storedBytes");

    sh(
        """
        for file in $T/holes zstd/sub/text; do
          for at in $(seq 0 17); do fallocate -p -o ${at}M -l 800001 $file; done
        done
        distfs compact --wait zstd/sub/text
        """);
    assertThat(storedBytes("zstd/sub/text")).isLessThan(stored / 2);
    sh("cp --reflink=auto zstd/sub/text zstd/repacked; cmp $T/holes zstd/repacked");
  }

  @Test
  void copiesAreMergedUnderAnOpenReader() throws IOException {
    sh("mkdir dedup; distfs set dedup dedup=on compression=lz4; cp $T/noise dedup/a");
    byte[] noise = Files.readAllBytes(folder.resolve("noise"));
    try (RandomAccessFile open = new RandomAccessFile(mount.path("dedup/b").toFile(), "rw")) {
      open.write(noise);
      sh("{ echo inserted; cat $T/noise; } >dedup/shifted");
      awaitMerges();
      assertThat(storedBytes("dedup/a", "dedup/b")).isLessThan(24 * MIB * 11 / 10);
      assertThat(storedBytes("dedup/a", "dedup/shifted")).isLessThan(24 * MIB * 13 / 10);

      sh("rm dedup/a; distfs compact --wait"); // returns when the servers have deleted what is free
      byte[] read = new byte[noise.length];
      open.seek(0);
      open.readFully(read);
      assertThat(Arrays.mismatch(read, noise)).isEqualTo(-1);
    }
    assertThat(sh("cmp -i 0:9 $T/noise dedup/shifted; distfs stat")).contains("by deduplication");
  }

  @Test
  @Tag("full")
  void blocksWrittenWithAServerDownAreRepairedAndThenMerged() {
    sh("mkdir degraded; distfs set degraded dedup=on compression=zstd; rev $T/text >$T/other");
    ServerProcess leader = cluster.leader();
    leader.kill();
    sh("cp $T/other degraded/a; cp $T/other degraded/b; sync .");
    leader.start();
    awaitMerges();

    assertThat(storedBytes("degraded/a", "degraded/b"))
        .isLessThan(storedBytes("degraded/a") * 3 / 2);
    await()
        .atMost(LIMIT)
        .until(() -> blocks("degraded/b").stream().allMatch(block -> block.servers().size() == 3));
    sh("cp --reflink=auto degraded/b degraded/c; cmp $T/other degraded/c");
  }

  @Test
  @Tag("full")
  void releasedMountReadsMergedAndCompressedFiles() {
    sh(
        """
        mkdir -p old/packed $T/old
        distfs set old dedup=on
        distfs set old/packed compression=lz4
        tee old/a old/b <$T/text >old/packed/text
        """);
    awaitMerges();
    String script =
        """
        '%s' $T/old --servers %s --log-file $T/old.log
        trap 'umount $T/old' EXIT
        cmp $T/text $T/old/old/a
        cmp $T/text $T/old/old/b
        cmp $T/text $T/old/old/packed/text
        """
            .formatted(ReleasedBuild.V0_4_0.bin("distfs-mount"), cluster.addresses());
    sh(script);
  }
}
