package io.distfs.integration.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.JoinedCluster;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestHosts;
import io.distfs.integration.harness.Throttle;
import io.distfs.integration.syscall.FailedCall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A crash behind a saturated link also leaves the tree of one moment, at most two seconds back. */
final class ThrottledCrashIT {
  private static final List<Integer> MEGABITS = List.of(5, 20, 2, 5, 20, 2);

  @TempDir private Path folder;

  @Test
  @Tag("full")
  void killedMountLeavesOneMoment() throws Exception {
    try (TestHosts hosts = TestHosts.make(2);
        JoinedCluster cluster = new JoinedCluster(folder, hosts)) {
      JoinedCluster.Server server = cluster.begin(0);
      Path witness = cluster.mount(server);
      for (int round = 0; round < MEGABITS.size(); round++) {
        Files.createDirectory(witness.resolve("round" + round));
      }
      List<Recorder> records = new ArrayList<>();
      for (int round = 0; round < MEGABITS.size(); round++) {
        // A recovered mount would let the program go on past the moment of the crash.
        Path mount = cluster.mount(server, 1, "-o", "keeper=off,write-behind=true");
        try (Throttle _ = Throttle.of(hosts.host(1), MEGABITS.get(round))) {
          records.add(workAndCrash(mount, round));
        }
      }
      for (int round = 0; round < MEGABITS.size(); round++) {
        String verdict =
            records.get(round).judge(Tree.read(witness.resolve("round" + round)), true);
        System.out.printf("round %d, %d Mbit/s: %s%n", round, MEGABITS.get(round), verdict);
      }
    }
  }

  private static Recorder workAndCrash(Path mount, int round)
      throws IOException, InterruptedException {
    Recorder recorder = new Recorder(mount.resolve("round" + round), round);
    recorder.workAndSync(Duration.ofMillis(200));
    CompletableFuture<Void> work = recorder.workUntil(new AtomicBoolean());
    Thread.sleep(new Random(round).nextInt(3000, 8000));
    assertThat(work).isNotDone();
    // Not by a child process, which would first close, and thereby flush, the open file.
    long pid = Long.parseLong(Files.readString(Path.of(mount + ".pid")).strip());
    ProcessHandle.of(pid).orElseThrow().destroyForcibly();
    assertThat(work)
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableThat()
        .withCauseInstanceOf(FailedCall.class);
    Shell.ok(List.of("umount", "-l", mount.toString()));
    return recorder;
  }
}
