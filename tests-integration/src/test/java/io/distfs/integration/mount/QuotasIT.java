package io.distfs.integration.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.AdminSession;
import io.distfs.integration.faults.ClusterCheck;
import io.distfs.integration.harness.Cli;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TwoMounts;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Usage and quotas as an administrator and programs on two mounts see them. */
final class QuotasIT {
  private static final int MIB = 1 << 20;

  @TempDir private static Path folder;
  private static TwoMounts mounts;

  @BeforeAll
  static void start() {
    mounts = TwoMounts.start(folder);
  }

  @AfterAll
  static void stop() throws IOException {
    try (TwoMounts all = mounts) {
      ClusterCheck.assertClean(all.cluster());
      assertThat(all.other().log()).noneMatch(line -> line.contains("not saved"));
    }
  }

  private static String distfs(String arguments) {
    return Cli.ok(arguments.split(" ", -1));
  }

  private static void assertOverQuota(String script) {
    Shell.Output output = Shell.run(Shell.LIMIT, List.of("env", "LC_ALL=C", "bash", "-c", script));
    assertThat(output.text()).as(script).containsOnlyOnce("Disk quota exceeded");
  }

  @Test
  void directoryQuotaFailsExactlyTheCallThatExceedsIt() throws IOException {
    TwoMounts.Seen tree = mounts.newFolder();
    Path there = tree.byOther();
    distfs("set " + tree.byOne() + " quota=2MiB quota-files=2");
    assertOverQuota("dd if=/dev/zero bs=128K count=40 of=" + there.resolve("a"));
    assertThat(tree.byOne().resolve("a")).hasSize(2 * MIB);
    assertOverQuota("fallocate -l 1M " + there.resolve("b"));
    assertOverQuota("mkdir " + there.resolve("c"));
    assertThat(Shell.bash("df -B1 --output=size,avail,itotal " + tree.byOne()))
        .containsPattern("2097152 +0 +2\n");
    assertThat(distfs("du --json " + tree.byOne()))
        .isEqualToIgnoringWhitespace("{\"bytes\": 2097152, \"files\": 2}");
    Shell.bash("cd " + there + "; mv a b; rm b; echo text >c; sync c");
    assertThat((byte[]) Files.getAttribute(there, "user:distfs.directory"))
        .asString(StandardCharsets.UTF_8)
        .endsWith("bytes\t5\nfiles\t1\n");
  }

  @Test
  void removedFilesThatStayOpenCountUntilTheyAreClosed() throws IOException {
    TwoMounts.Seen tree = mounts.newFolder();
    distfs("set " + tree.byOne() + " quota=3MiB");

    assertOverQuota(
        "cd %s; exec 7>a; head -c 2M /dev/zero >&7; rm a; head -c 2M /dev/zero >b"
            .formatted(tree.byOther()));
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptionsInstanceOf(AssertionError.class)
        .untilAsserted(() -> Shell.bash("head -c 3M /dev/zero >" + tree.byOther().resolve("b")));
  }

  /** Holes would count for nothing, so the space is reserved. */
  @Test
  void largeFileIsNotMovedOrLinkedBehindTheBackOfAFarQuota() throws IOException {
    Path source = mounts.newFolder().byOther();
    TwoMounts.Seen limited = mounts.newFolder();
    distfs("set " + limited.byOne() + " quota=300MiB");
    Shell.bash("cd %s; mkdir tree; fallocate -l 301M tree/large".formatted(source));

    for (String way : List.of("mv tree/large", "mv tree", "ln tree/large")) {
      assertOverQuota(
          "cd %1$s; touch tree/large tree . %2$s/recent; %3$s %2$s"
              .formatted(source, limited.byOther(), way));
    }
    Shell.bash("rm -r " + source);
  }

  @Test
  void furtherLinksInOneDirectoryCostFewCommits() throws IOException {
    TwoMounts.Seen tree = mounts.newFolder();
    distfs("set " + tree.byOne() + " quota=1GiB");
    List<HostPort> servers = HostPort.parseAll(mounts.cluster().addresses());
    try (AdminClient admin = new AdminClient(servers)) {
      long before = admin.verify(servers.getFirst()).appliedIndex();
      Shell.bash(
          "cd %s; mkdir d; : >f; for i in {1..300}; do ln f d/$i; done; sync d"
              .formatted(tree.byOther()));
      assertThat(admin.verify(servers.getFirst()).appliedIndex() - before).isLessThan(100);
    }
  }

  @Test
  void farLimitOfFilesCostsFewCommitsAndIsStillExact() throws IOException {
    TwoMounts.Seen tree = mounts.newFolder();
    distfs("set " + tree.byOne() + " quota-files=4700");
    List<HostPort> servers = HostPort.parseAll(mounts.cluster().addresses());
    try (AdminClient admin = new AdminClient(servers)) {
      long before = admin.verify(servers.getFirst()).appliedIndex();
      Shell.bash(
          "cd %s; for i in {1..500}; do echo $i >$i; done; sync .".formatted(tree.byOther()));
      assertThat(admin.verify(servers.getFirst()).appliedIndex() - before).isLessThan(125);
    }

    assertOverQuota(
        "cd %s; set -e; for i in {501..5000}; do : >$i; done".formatted(tree.byOther()));
    assertThat(distfs("du --json " + tree.byOne())).containsIgnoringWhitespaces("\"files\": 4700}");
  }

  @Test
  void softLimitIsShownWarnedOfAndEnforcedAfterItsGracePeriod() throws IOException {
    TwoMounts.Seen tree = mounts.newFolder();
    distfs("set " + tree.byOne() + " quota-soft=1MiB quota-grace=1h");
    Shell.bash("head -c 2M /dev/zero >" + tree.byOther().resolve("a"));
    assertThat(distfs("quota list " + tree.byOne())).containsPattern("1.0 MiB \\(.* left\\)");
    assertThat(distfs("get " + tree.byOne())).containsPattern("quota-soft +1MiB");
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () ->
                assertThat(
                        Cli.run(List.of("health", "--servers", mounts.cluster().addresses()))
                            .text())
                    .contains("QUOTA_NEAR_LIMIT", "above its soft limit"));

    distfs("set " + tree.byOne() + " quota-grace=1s quota-soft=1MiB");
    assertOverQuota("echo more >>" + tree.byOther().resolve("a"));
  }

  @Test
  void refusedWriteToAFileClosedEarlierFailsNoOtherFsync() throws IOException {
    TwoMounts.Seen tree = mounts.newFolder();
    Path full = tree.byOther().resolve("full");
    Shell.bash("head -c 2M /dev/zero >" + full);
    distfs("set " + tree.byOne() + " quota=1MiB");

    assertOverQuota("echo more >>" + full);

    Path unrelated = mounts.newFolder().byOther().resolve("unrelated");
    Shell.bash("echo text >%1$s; sync %1$s".formatted(unrelated));
    assertThat(unrelated).hasContent("text");
  }

  @Test
  void reservationsInPiecesStopAtTheCallThatExceedsAFarQuota() throws IOException {
    TwoMounts.Seen tree = mounts.newFolder();
    distfs("set " + tree.byOne() + " quota=320MiB");
    String script =
        """
        import errno, os, sys
        file = os.open(sys.argv[1], os.O_CREAT | os.O_WRONLY)
        try:
            for piece in range(100):
                os.posix_fallocate(file, piece << 24, 1 << 24)
        except OSError as e:
            print(piece, errno.errorcode[e.errno])
        """;
    Path file = tree.byOther().resolve("log");

    Shell.Output output = Shell.run(Shell.LIMIT, List.of("python3", "-c", script, file.toString()));

    assertThat(output.text()).isEqualToIgnoringNewLines("20 EDQUOT");
    assertThat(file).hasSize(320L * MIB);
    Files.delete(file);
  }

  @Test
  void quotaSetDuringWriteBehindStopsTheWriterAndLosesNothing() throws Exception {
    TwoMounts.Seen tree = mounts.newFolder();
    Path log = Files.createFile(tree.byOther().resolve("log"));
    Files.setAttribute(log, "unix:uid", 54321);
    CompletableFuture<Long> acknowledged =
        CompletableFuture.supplyAsync(
            () -> appendUntilRefused(log), Thread.ofPlatform().daemon()::start);
    distfs("quota set " + mounts.one().point() + " --user 54321 quota=1KiB");
    long bytes = acknowledged.get(2, TimeUnit.MINUTES);
    assertThat(tree.byOne().resolve("log")).hasSize(bytes);
    assertThat(distfs("quota list --json " + mounts.one().point()))
        .containsIgnoringWhitespaces(
            """
        {"kind": "user", "name": "54321", "bytes": %d, "files": 1, "bytesLimit": 1024, "filesLimit": null}
        """
                .formatted(bytes));
  }

  private static long appendUntilRefused(Path file) {
    byte[] record = new byte[1000];
    long bytes = 0;
    try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.APPEND)) {
      while (true) {
        out.write(record);
        bytes += record.length;
        LockSupport.parkNanos(Duration.ofMillis(5).toNanos()); // bounds the file
      }
    } catch (IOException e) {
      assertThat(e).hasMessageContaining("quota").hasNoSuppressedExceptions();
      return bytes;
    }
  }

  /** The file stays open: otherwise its mount would flush by itself within moments. */
  @Test
  void totalsIncludeWhatAnotherMountHasOnlyBuffered() throws IOException {
    TwoMounts.Seen tree = mounts.newFolder();
    InodeId directory = new InodeId((long) Files.getAttribute(tree.byOther(), "unix:ino"));
    try (AdminSession admin =
        new AdminSession(HostPort.parseAll(mounts.cluster().addresses()), "test")) {
      var _ = admin.metadata().mutate(new Mutation.CountUsage());
      try (OutputStream out = Files.newOutputStream(tree.byOther().resolve("open"))) {
        out.write(new byte[MIB]);
        assertThat(admin.flushMounts()).isEmpty();
        var usage = (Answer.Usage) admin.metadata().query(new Query.GetUsage(directory));
        assertThat(usage.quotas().getFirst().bytes()).isEqualTo(MIB);
      }
    }
  }
}
