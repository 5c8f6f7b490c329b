package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.DistfsFilesystem;
import io.distfs.client.admin.AdminClient;
import io.distfs.integration.faults.ClusterCheck;
import io.distfs.integration.harness.BitRot;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Cli;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.InodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compaction and scrub as an administrator sees them, on three small servers. */
final class CompactAndScrubIT {
  private static final int MIB = 1 << 20;
  private static final Duration SOON = Duration.ofMinutes(2);

  @TempDir private static Path folder;
  private static TestCluster cluster;
  private static TestMount mount;

  @BeforeAll
  static void start() {
    cluster =
        TestCluster.start(
            Stream.of("1", "2", "3").map(folder::resolve).toList(), "256MiB", List.of());
    mount = TestMount.of(cluster, folder.resolve("a"), "-o", "noatime");
  }

  @AfterAll
  static void stop() {
    try (TestCluster servers = cluster;
        var _ = mount) {
      ClusterCheck.assertClean(servers);
    }
  }

  @AfterEach
  void removeFiles() {
    inMount("rm -f ./*");
  }

  private static String inMount(String script) {
    return Shell.bash(Duration.ofMinutes(10), "cd '%s'\n%s".formatted(mount.point(), script));
  }

  private static String distfs(int status, String... arguments) {
    List<String> command = new ArrayList<>(List.of(arguments));
    command.addAll(List.of("--servers", cluster.addresses()));
    Shell.Output output = Cli.run(command);
    assertThat(output.status()).as(output.text()).isEqualTo(status);
    return output.text();
  }

  private static long field(String json, String name) {
    Matcher number = Pattern.compile('"' + name + "\" *: *(\\d+)").matcher(json);
    assertThat(number.find()).as(json).isTrue();
    return Long.parseLong(number.group(1));
  }

  private static long usedBytes() {
    try (AdminClient admin = new AdminClient(HostPort.parseAll(cluster.addresses()))) {
      return admin.clusterState().reports().stream()
          .mapToLong(member -> member.report().usedBytes())
          .max()
          .orElseThrow();
    }
  }

  private static void overwrite(String arguments) {
    inMount(
        "python3 '%s' %s"
            .formatted(
                Checkout.file("tests-integration/src/test/resources/tools/overwrite.py"),
                arguments));
  }

  @Test
  void compactFreesOverwrittenDataAndChangesNothingElse() {
    overwrite("8 2 db db");
    String look = "stat -c '%s %b %x %y %z' db; dd if=db bs=1M iflag=direct status=none | sha1sum";
    String before = inMount(look);
    String result = distfs(0, "compact", mount.path("db").toString(), "--wait", "--json");
    assertThat(field(result, "extentsBefore")).isGreaterThan(500);
    assertThat(field(result, "extentsAfter")).isLessThan(9);
    assertThat(field(result, "bytesFreed")).isPositive();
    assertThat(inMount(look)).isEqualTo(before);
    assertThat(distfs(3, "compact", folder.toString())).contains("not on a DistFS mount");
  }

  @Test
  void spaceReturnsByItselfAfterHolesTruncationAndTheRemovalOfAClonesSource() throws IOException {
    String script =
        """
        for name in punched cut source; do cp '%s/sample' $name; sync $name; done
        python3 -c 'import os; os.copy_file_range(os.open("source", 0), os.open("clone", 65), 100000)'
        for mib in 0 1 2 3; do fallocate -p -o ${mib}M -l 1000K punched; done
        truncate -s 100000 cut
        rm source
        """
            .formatted(folder);
    Files.write(folder.resolve("sample"), random(1, 4 * MIB));
    inMount(script);
    Shell.bash("mkdir '%1$s'; cd '%1$s'\n%2$s".formatted(folder.resolve("local"), script));
    try (AdminClient admin = new AdminClient(HostPort.parseAll(cluster.addresses()))) {
      for (String name : List.of("punched", "cut", "clone")) {
        InodeId inode = new InodeId((Long) Files.getAttribute(mount.path(name), "unix:ino"));
        Awaitility.await(name)
            .atMost(SOON)
            .until(
                () ->
                    admin.layout(inode).blocks().values().stream().mapToInt(BlockInfo::length).sum()
                        <= 200_000);
        assertThat(readAnew(name))
            .isEqualTo(Files.readAllBytes(folder.resolve("local").resolve(name)));
      }
    }
    Awaitility.await().atMost(SOON).until(() -> usedBytes() < 4 * MIB);
  }

  @Test
  void scrubRestoresDifferentBytesAndNamesTheFileThatLostTheSame() {
    byte[] saved = damaged("saved", 2, 100, 5000, 700_000);
    String result = distfs(0, "scrub", "--wait", "--json");
    assertThat(field(result, "damaged")).isEqualTo(3);
    assertThat(field(result, "repaired")).isEqualTo(3);
    assertThat(readAnew("saved")).isEqualTo(saved);

    damaged("lost", 3, 100, 100, 100);
    assertThat(distfs(1, "scrub", "--wait"))
        .contains("3 replicas damaged, 0 repaired", "/lost")
        .doesNotContain("/saved");
    Awaitility.await()
        .atMost(SOON)
        .untilAsserted(() -> assertThat(distfs(1, "verify")).contains("/lost"));
    inMount("truncate -s 100000 lost");
    assertThat(distfs(1, "compact", "--wait")).contains("damaged or missing on all");
    assertThatThrownBy(() -> readAnew("lost")).isInstanceOf(FsException.class);
    inMount("truncate -s 0 lost");
  }

  @Test
  @Tag("full")
  void periodReloadedAtSighupScrubsWithoutACommand() throws IOException {
    ServerProcess server = cluster.servers().getFirst();
    String config = Files.readString(server.config());
    int logged = Files.readString(server.log()).length();
    damaged("periodic", 4, 100);
    try {
      reload(server, config + "scrub-period: 2s\n");
      Awaitility.await()
          .atMost(SOON)
          .until(
              () ->
                  Files.readString(server.log())
                      .substring(logged)
                      .contains("1 replicas damaged, 1 restored"));
    } finally {
      reload(server, config);
    }
  }

  private static void reload(ServerProcess server, String config) throws IOException {
    Files.writeString(server.config(), config);
    Shell.bash("kill -HUP " + server.pid());
  }

  @Test
  @Tag("full")
  void thirtyPercentOfTheSpaceAreOverwrittenTenTimesBesideReaders() {
    try (TestMount other = TestMount.remote(cluster, folder.resolve("b"))) {
      overwrite("8 4 db db " + other.path("db"));
    }
    overwrite("76 10 db db"); // alone, the mount writes behind at full speed

    System.out.println(distfs(0, "compact", "--wait") + usedBytes() + " bytes used");
    assertThat(usedBytes()).isLessThan(76L * MIB * 12 / 10);
    assertThat(field(distfs(0, "stat", "--json"), "reclaimableBytes")).isZero();
  }

  /** Writes a file and flips one byte of it on the first servers. */
  private static byte[] damaged(String name, int seed, int... offsets) {
    byte[] content = random(seed, MIB);
    try (DistfsFilesystem files = DistfsFilesystem.open(cluster.addresses())) {
      files.write("/" + name, content);
    }
    distfs(0, "status", "--wait");
    for (int i = 0; i < offsets.length; i++) {
      assertThat(
              BitRot.behind(
                  cluster.servers().get(i).data(), Arrays.copyOf(content, 32), offsets[i]))
          .isPositive();
    }
    return content;
  }

  private static byte[] readAnew(String name) {
    try (DistfsFilesystem files = DistfsFilesystem.open(cluster.addresses())) {
      return files.read("/" + name);
    }
  }

  private static byte[] random(int seed, int length) {
    byte[] bytes = new byte[length];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }
}
