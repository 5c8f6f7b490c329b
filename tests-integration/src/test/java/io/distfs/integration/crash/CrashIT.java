package io.distfs.integration.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.integration.faults.ClusterCheck;
import io.distfs.integration.harness.LoopDevice;
import io.distfs.integration.harness.OwnMachine;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import io.distfs.integration.syscall.FailedCall;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a crash leaves is the tree as it was at one moment, at most two seconds back. */
final class CrashIT {
  private static final int DEVICE_MEBIBYTES = 4096;
  private static final int WORK_MILLIS_MAX = 4000;
  private static final int AFTER_SYNC_MILLIS_MAX = 20;

  /** Rounds are judged together: who looks has to wait for the session of a killed mount to end. */
  private static final int JUDGED_TOGETHER = 10;

  private enum Crash {
    MOUNT,
    POWER,
    LEADER,
    MOUNT_AND_LEADER,
    EVERYTHING,
    /** An orderly unmount, and at once a power cut of the servers. */
    UNMOUNT;

    boolean killsMount() {
      return this != LEADER && this != UNMOUNT;
    }

    static Crash of(int round) {
      return values()[round % values().length];
    }
  }

  private final List<LoopDevice> disks = new ArrayList<>();

  @TempDir private Path folder;

  @AfterEach
  void removeDisks() {
    disks.forEach(LoopDevice::close);
  }

  @Test
  @Tag("core")
  void aKilledMountLeavesOneMoment() throws Exception {
    play(1, 0, 1);
  }

  @Test
  @Tag("full")
  void powerCutAfterAnUnmountLosesNothing() throws Exception {
    int round = List.of(Crash.values()).indexOf(Crash.UNMOUNT);
    play(1, round, round + 1);
  }

  @Test
  @Tag("full")
  void aHundredCrashesLeaveOneMomentEach() throws Exception {
    play(3, 0, 100);
  }

  @Test
  void interruptionBeyondTheTimeoutLosesChangesOnlyInAConflict() {
    interrupt(1);
  }

  @Test
  @Tag("full")
  void twentyInterruptionsLoseChangesOnlyInConflicts() {
    interrupt(10);
  }

  @Test
  @Tag("full")
  void synchronousOptionsLoseNothingInACrash() throws IOException {
    List<String> options = List.of("write-behind=false", "dirsync", "sync");
    byte[] content = {1, 2, 3};
    try (TestCluster cluster =
            TestCluster.start(
                List.of(folder.resolve("server")), "2GiB", List.of(), "session-timeout: 10s");
        TestMount witness = TestMount.of(cluster, folder.resolve("witness"))) {
      for (String option : options) {
        Files.createDirectory(witness.path(option));
        try (TestMount mount = TestMount.of(cluster, folder.resolve(option), "-o", option)) {
          ProcessHandle daemon = ProcessHandle.of(mount.pid()).orElseThrow();
          Path directory = Files.createDirectory(mount.path(option + "/d"));
          OutputStream open = Files.newOutputStream(directory.resolve("open"));
          Files.write(directory.resolve("closed"), content);
          open.write(content);
          daemon.destroyForcibly(); // well before an idle mount flushes
          mount.kill();
          assertThatThrownBy(open::close).isInstanceOf(IOException.class);
        }
      }
      options.forEach(
          option -> assertThat(witness.path(option + "/d/closed")).hasBinaryContent(content));
      assertThat(witness.path("sync/d/open")).hasBinaryContent(content);
    }
  }

  private void interrupt(int rounds) {
    Shell.Output output =
        OwnMachine.run(
            Duration.ofMinutes(4L * rounds),
            InterruptionsMain.class,
            List.of(folder.toString(), Integer.toString(rounds)));
    System.out.println(output.text());
    assertThat(output.status()).as(output.text()).isZero();
  }

  private void play(int servers, int firstRound, int rounds) throws Exception {
    for (int i = 1; i <= servers; i++) {
      disks.add(LoopDevice.xfs(folder.resolve("disk" + i), DEVICE_MEBIBYTES));
    }
    List<Path> folders = disks.stream().map(LoopDevice::mountPoint).toList();
    try (TestCluster cluster =
            TestCluster.start(folders, "2GiB", List.of(), "session-timeout: 10s");
        TestMount witness = TestMount.of(cluster, folder.resolve("witness"), "-o", "dirsync")) {
      try (TestMount earlier = TestMount.of(cluster, folder.resolve("earlier"))) {
        for (int round = 0; round < rounds; round++) {
          Recorder.createOldFiles(Files.createDirectory(earlier.path("round" + round)));
        }
        earlier.unmount();
      }
      for (int first = firstRound; first < rounds; first += JUDGED_TOGETHER) {
        Map<Integer, Recorder> records = new TreeMap<>();
        for (int round = first; round < Math.min(rounds, first + JUDGED_TOGETHER); round++) {
          records.put(round, round(cluster, round));
        }
        for (Map.Entry<Integer, Recorder> one : records.entrySet()) {
          Crash crash = Crash.of(one.getKey());
          Tree found = Tree.read(witness.path("round" + one.getKey()));
          System.out.printf(
              "round %d, %s: %s%n",
              one.getKey(), crash, one.getValue().judge(found, crash.killsMount()));
        }
      }
      ClusterCheck.assertClean(cluster);
    }
  }

  private Recorder round(TestCluster cluster, int round) throws Exception {
    ServerProcess leader = cluster.leader();
    try (TestMount mount = TestMount.of(cluster, folder.resolve("mount" + round))) {
      Recorder recorder = new Recorder(mount.path("round" + round), round);
      recorder.includeOldFiles();
      SplittableRandom random = new SplittableRandom(round);
      recorder.workAndSync(Duration.ofMillis(random.nextInt(WORK_MILLIS_MAX / 4)));
      AtomicBoolean over = new AtomicBoolean();
      CompletableFuture<Void> work = recorder.workUntil(over);
      // Only a crash right after the fsync shows that the fsync made the changes durable.
      Thread.sleep(random.nextInt(random.nextBoolean() ? AFTER_SYNC_MILLIS_MAX : WORK_MILLIS_MAX));
      assertThat(work).isNotDone();
      Crash crash = Crash.of(round);
      if (crash == Crash.UNMOUNT) {
        over.set(true);
        work.get(1, TimeUnit.MINUTES);
        mount.unmount();
      }
      crash(crash, cluster, leader, mount);
      if (!crash.killsMount()) {
        over.set(true);
        work.get(1, TimeUnit.MINUTES);
      } else {
        assertThat(work)
            .failsWithin(Duration.ofMinutes(1))
            .withThrowableThat()
            .withCauseInstanceOf(FailedCall.class);
      }
      return recorder;
    }
  }

  private void crash(Crash crash, TestCluster cluster, ServerProcess leader, TestMount mount) {
    switch (crash) {
      case MOUNT -> {}
      case LEADER, MOUNT_AND_LEADER -> leader.kill();
      case EVERYTHING -> cluster.killAll();
      case POWER, UNMOUNT -> {
        disks.parallelStream().forEach(LoopDevice::cutPower);
        cluster.servers().forEach(ServerProcess::kill); // some have ended by themselves
      }
    }
    if (crash.killsMount()) {
      mount.kill();
    }
    if (crash == Crash.POWER || crash == Crash.UNMOUNT) {
      disks.forEach(LoopDevice::remount);
    }
    cluster.startAll();
    cluster.awaitLeader();
  }
}
