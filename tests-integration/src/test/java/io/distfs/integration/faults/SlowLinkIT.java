package io.distfs.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.JoinedCluster;
import io.distfs.integration.harness.JoinedCluster.Server;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.SourceTree;
import io.distfs.integration.harness.TestHosts;
import io.distfs.integration.harness.Throttle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Three servers and a mount on separate hosts, with links of 5 Mbit/s. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("idle")
final class SlowLinkIT {
  private static final int MEGABITS = 5;
  private static final int CLIENT = 3;
  private static final Duration LIMIT = Duration.ofMinutes(10);

  private Path folder;
  private TestHosts hosts;
  private JoinedCluster cluster;
  private Server first;
  private Server third;
  private Path remote;
  private Path witness;

  @BeforeAll
  void start(@TempDir Path shared) {
    folder = shared;
    hosts = TestHosts.make(CLIENT + 1);
    cluster = new JoinedCluster(folder, hosts);
    first = cluster.begin(0);
    cluster.join(first, 1);
    third = cluster.join(first, 2);
    cluster.awaitWhole(first, 3);
    remote = cluster.mount(first, CLIENT);
    witness = cluster.mount(first);
  }

  @AfterAll
  void stop() {
    try {
      cluster.close();
    } finally {
      hosts.close();
    }
  }

  private Path tree(String name, int files, int largeMebibytes) throws IOException {
    Path tree = folder.resolve(name);
    SourceTree.make(tree, 1, files);
    Shell.bash("head -c %dM /dev/urandom >'%s/large'".formatted(largeMebibytes, tree));
    return tree;
  }

  private static void copy(Path tree, Path mount) {
    Shell.bash(LIMIT, "cp -a '%1$s' '%2$s' && sync '%2$s'".formatted(tree, mount));
  }

  private static void assertWhole(Path tree, Path mount) {
    Shell.bash(
        LIMIT,
        "diff -r --no-dereference '%s' '%s'".formatted(tree, mount.resolve(tree.getFileName())));
  }

  private static void assertSentOnce(Path tree, long sentBytes) {
    String sum =
        Shell.bash(
            "find '"
                + tree
                + "' -type f -printf '%i %s\\n' | sort -u | awk '{ n += $2 } END { print n }'");
    long size = Long.parseLong(sum.strip());
    System.out.printf("%s: %d bytes sent for %d%n", tree.getFileName(), sentBytes, size);
    assertThat(sentBytes).isBetween(size, size * 13 / 10);
  }

  private void copyOverSlowUplink(Path tree) {
    try (Throttle uplink = Throttle.of(hosts.host(CLIENT), MEGABITS)) {
      copy(tree, remote);
      assertSentOnce(tree, uplink.sentBytes());
    }
    assertWhole(tree, witness);
  }

  @Test
  void treeArrivesWholeAndIsSentOnce() throws IOException {
    copyOverSlowUplink(tree("small", 100, 3));
  }

  @Test
  @Tag("full")
  void sourcesAndALargeFileArriveWholeAndAreSentOnce() throws IOException {
    Path tree = tree("sources", 1, 32);
    Shell.bash("cd '%s' && cp -a --parents docs */src '%s'".formatted(Checkout.file("."), tree));
    copyOverSlowUplink(tree);
  }

  @Test
  @Tag("full")
  void copySurvivesALinkThatSlowsDownWithTheWindowWideOpen() throws IOException {
    Path tree = tree("sudden", 1, 32);
    copy(tree("fast", 1, 64), remote);
    copyOverSlowUplink(tree);
  }

  @Test
  @Tag("full")
  void chainsReadsAndRepairWorkOverSlowServerLinks() throws IOException {
    Path chained = tree("chained", 100, 16);
    Path repaired = tree("repaired", 100, 16);
    try (Throttle one = Throttle.of(hosts.host(0), MEGABITS);
        Throttle two = Throttle.of(hosts.host(1), MEGABITS);
        Throttle three = Throttle.of(hosts.host(2), MEGABITS)) {
      LongSupplier sent = () -> one.sentBytes() + two.sentBytes() + three.sentBytes();
      copy(chained, witness);
      long written = sent.getAsLong();

      assertWhole(chained, remote);
      long read = sent.getAsLong() - written;

      third.process().kill();
      copy(repaired, witness);
      third.process().start();
      cluster.awaitWhole(first, 3);
      assertWhole(repaired, witness);
      System.out.print(Files.readString(Path.of(witness + ".log"))); // names every abandoned block
      assertSentOnce(chained, read);
      assertSentOnce(chained, written / 2); // to two other servers
    }
  }
}
