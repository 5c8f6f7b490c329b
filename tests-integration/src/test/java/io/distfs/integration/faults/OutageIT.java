package io.distfs.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.MountProcesses;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * While no server answers, calls that were not sent end in bounded time; when one returns, work
 * goes on.
 */
@Tag("idle")
final class OutageIT {
  // The operation deadline of these mounts is 10 s; what is above is slack for a busy machine.
  private static final Duration BOUND = Duration.ofSeconds(30);

  @TempDir private Path folder;

  private TestMount shortDeadlineMount(TestCluster cluster) throws Exception {
    Path config = Files.writeString(folder.resolve("mount.yaml"), "operation-deadline: 10s\n");
    return TestMount.of(cluster, folder, "--config", config.toString());
  }

  @Test
  void callsEndInAnErrorAndRecoverWhenTheServerReturns() throws Exception {
    try (TestCluster cluster = TestCluster.start(folder, 1);
        TestMount mount = shortDeadlineMount(cluster)) {
      Shell.bash("echo before > '%1$s/f'; sync '%1$s/f'".formatted(mount.point()));
      cluster.killAll();
      Shell.Output output =
          Shell.run(
              BOUND, List.of("sh", "-c", "mkdir $0 && sync $0", mount.path("during").toString()));
      assertThat(output.status()).isNotZero();
      assertThat(output.text())
          .containsAnyOf("Input/output error", "Connection timed out", "Host is down");
      cluster.startAll();
      cluster.awaitLeader();
      Shell.bash(
          """
          for i in $(seq 100); do mkdir '%1$s/after' && break; sleep 0.2; done
          stat '%1$s/after' && cat '%1$s/f'
          """
              .formatted(mount.point()));
    }
  }

  @Test
  void aHardMountWaitsBeyondTheDeadlineAndDropsTheCallsOfKilledPrograms() throws Exception {
    String script =
        """
        m=$0; exec 3>>$m/kept 4>>$m/dropped; sync $m
        echo ready; read
        start() { for call; do sh -ec "$call" >/dev/null & callers+=($!); done; }
        start "mkdir $m/made; sync $m/made" "df $m" 'flock 3'
        sleep 12
        start "ls $m" 'echo text >&3'
        timeout --foreground -s KILL 1 sh -c 'echo late >&4' || echo "killed $?"
        for caller in "${callers[@]}"; do wait $caller; done
        sync $m; echo "kept $(<$m/kept), dropped $(<$m/dropped)."
        """;
    try (TestCluster cluster = TestCluster.start(folder, 1);
        TestMount mount = TestMount.of(cluster, folder, "-o", "hard,operation-deadline=10s")) {
      Process shell =
          new ProcessBuilder("bash", "-ec", script, mount.point().toString())
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      assertThat(shell.inputReader().readLine()).isEqualTo("ready");
      cluster.killAll();
      shell.outputWriter().append('\n').close();
      await().atMost(Duration.ofMinutes(2)).until(shell.inputReader()::ready);
      assertThat(shell.inputReader().readLine()).isEqualTo("killed 137");
      cluster.startAll();
      assertThat(shell.inputReader().readLine()).isEqualTo("kept text, dropped .");
      assertThat(shell.waitFor()).isZero();
    }
  }

  @Test
  void aSentChangeOutlastsTheDeadlineUnlessTheMountIsSoftAndItsCallerCanBeKilled()
      throws Exception {
    String script =
        """
        cd "$0"; server=$1; trap 'kill -CONT $server' EXIT
        mkdir default/{a,b,c}; touch default/{a,b,c}/f; sync default
        ls -l soft/{a,b,c}/f default/{a,b,c}/f >/dev/null # which ends the write leases
        stat soft/c/f default/{a,b}/f >/dev/null
        kill -STOP $server
        unlink default/a/f & waiting=$!
        unlink default/b/f & killed=$!
        unlink soft/c/f 2>said && exit 1
        grep 'timed out' said
        sleep 2
        kill -KILL $killed; wait $killed || test $? = 137
        kill -0 $waiting
        kill -CONT $server
        wait $waiting
        test ! -e default/a/f
        """;
    try (TestCluster cluster = TestCluster.start(folder, 1);
        TestMount usual =
            TestMount.of(cluster, folder.resolve("1"), "-o", "operation-deadline=10s");
        TestMount soft =
            TestMount.of(cluster, folder.resolve("2"), "-o", "soft,operation-deadline=10s")) {
      Files.createSymbolicLink(folder.resolve("default"), usual.point());
      Files.createSymbolicLink(folder.resolve("soft"), soft.point());
      String server = Long.toString(cluster.servers().getFirst().pid());
      Shell.Output output =
          Shell.run(
              Duration.ofMinutes(2), List.of("bash", "-exc", script, folder.toString(), server));
      assertThat(output.status()).as(output.text()).isZero();
    }
  }

  @Test
  void oneCommandWaitsForTheDeadlineAndThoseAfterItAnswerSoon() throws Exception {
    try (TestCluster cluster = TestCluster.start(folder, 1);
        TestMount mount = shortDeadlineMount(cluster)) {
      cluster.killAll();
      Shell.Output first = Shell.run(BOUND, List.of("df", mount.point().toString()));
      assertThat(first.status()).isNotZero();
      Shell.Output others =
          Shell.run(
              BOUND,
              List.of(
                  "bash",
                  "-c",
                  "cd \"$0\"; for i in $(seq 20); do df .; ls; mkdir new; done; echo ended",
                  mount.point().toString()));
      assertThat(others.text()).contains("Connection timed out").contains("ended");
    }
  }

  @Test
  @Tag("full")
  void mappingsSurviveAnOutageBeyondTheDeadline() throws Exception {
    String script =
        """
        import mmap, os, sys
        file = os.open(sys.argv[1], os.O_RDWR | os.O_CREAT)
        os.ftruncate(file, 1 << 20)
        os.fsync(file)
        pages = mmap.mmap(file, 0)
        pages[:] = b'x' * len(pages)
        print('stored', flush=True)
        sys.stdin.read()
        assert pages[:] == b'x' * len(pages)
        pages.flush()
        """;
    try (TestCluster cluster = TestCluster.start(folder, 1);
        TestMount mount = shortDeadlineMount(cluster)) {
      Process program =
          new ProcessBuilder("python3", "-c", script, mount.path("f").toString()).start();
      assertThat(program.inputReader().readLine()).isEqualTo("stored");
      cluster.killAll();
      assertThat(Shell.run(BOUND, List.of("df", mount.point().toString())).status()).isNotZero();

      program.getOutputStream().close();
      assertThat(program.waitFor(12, TimeUnit.SECONDS)).as("ended in the outage").isFalse();
      cluster.startAll();

      assertThat(program.waitFor(2, TimeUnit.MINUTES)).isTrue();
      assertThat(program.exitValue()).isZero();
    }
  }

  /** The folder is what tells the program which mount is meant. */
  @Test
  void statusTypedInAFolderOnTheMountNamesItsServers() throws Exception {
    try (TestCluster cluster = TestCluster.start(folder, 1);
        TestMount mount = shortDeadlineMount(cluster)) {
      Process shell =
          new ProcessBuilder("bash", "-c", "read; '" + Checkout.bin("distfs") + "' status")
              .directory(mount.point().toFile())
              .redirectErrorStream(true)
              .start();
      cluster.killAll();
      shell.outputWriter().append('\n').close();
      assertThat(shell.waitFor(BOUND.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .contains("no server responds; " + cluster.addresses());
    }
  }

  @Test
  void aMountStartedBesideServersThatAreStillStartingWaitsForThem() throws Exception {
    Path point = Files.createDirectory(folder.resolve("late"));
    Path said = folder.resolve("said");
    try (TestCluster cluster = TestCluster.start(folder, 1)) {
      cluster.killAll();
      Process mounting =
          new ProcessBuilder(
                  Checkout.bin("distfs-mount"),
                  point.toString(),
                  "--servers",
                  cluster.addresses(),
                  "--wait=2m",
                  "--log-file=" + folder.resolve("late.log"))
              .redirectErrorStream(true)
              .redirectOutput(said.toFile())
              .start();
      await()
          .atMost(BOUND)
          .until(
              () ->
                  Files.readString(said)
                      .contains("waiting up to 120 s for servers at " + cluster.addresses()));
      cluster.startAll();
      cluster.awaitLeader();
      assertThat(mounting.waitFor(BOUND.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(mounting.exitValue()).isZero();
      Shell.bash("echo here > '%1$s/f' && umount '%1$s'".formatted(point));
      MountProcesses.awaitEnd(folder);
    }
  }

  @Test
  void unmountEndsInBoundedTimeWhenAllServersAreDead() throws Exception {
    try (TestCluster cluster = TestCluster.start(folder, 1)) {
      TestMount mount = shortDeadlineMount(cluster);
      Shell.bash("echo content > '%s'".formatted(mount.path("f")));
      cluster.killAll();
      long pid = mount.pid();
      assertThat(Shell.run(BOUND, List.of("umount", "-i", mount.point().toString())).status())
          .isZero();
      Shell.bash(
          "for i in $(seq 200); do kill -0 %1$d 2>/dev/null || exit 0; sleep 0.1; done; exit 1"
              .formatted(pid));
    }
  }

  @Test
  void aMountWhoseServersAreDeadIsNotTakenForAStaleOne() throws Exception {
    try (TestCluster cluster = TestCluster.start(folder, 1);
        TestMount mount = shortDeadlineMount(cluster)) {
      cluster.killAll();
      Shell.Output output =
          Shell.run(
              BOUND,
              List.of(
                  Checkout.bin("distfs-mount"),
                  mount.point().toString(),
                  "--servers",
                  cluster.addresses()));
      assertThat(output.status()).isNotZero();
      assertThat(output.text()).contains("is a mount point already");
      cluster.startAll();
      cluster.awaitLeader();
      Shell.bash("echo still > '%1$s/here' && sync '%1$s/here'".formatted(mount.point()));
    }
  }

  @Test
  void killingTheMountFreesItsCallers() throws Exception {
    try (TestCluster cluster = TestCluster.start(folder, 1);
        TestMount mount = TestMount.of(cluster, folder)) {
      cluster.killAll();
      Process blocked =
          new ProcessBuilder("mkdir", mount.path("never").toString())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      Path wait = Path.of("/proc", Long.toString(blocked.pid()), "wchan");
      await().atMost(BOUND).until(() -> Files.readString(wait).contains("request_wait_answer"));
      mount.kill();
      assertThat(blocked.waitFor(BOUND.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }
  }
}
