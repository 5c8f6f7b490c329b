package io.distfs.integration.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.faults.ClusterCheck;
import io.distfs.integration.harness.Interruption;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Pauses one working mount and partitions another beyond the session timeout: {@code
 * InterruptionsMain DIRECTORY ROUNDS}. Meanwhile a third mount copies the tree of one of them and
 * then makes a change, which ends that one's session. It only copies the tree of the other. Needs
 * root and a private network.
 */
final class InterruptionsMain {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The leader looks for unresponsive sessions twice a second. */
  private static final Duration LENGTH = TIMEOUT.plusSeconds(2);

  /** Recorded changes in a directory of one mount. */
  private record Job(
      TestMount mount, String directory, Recorder recorder, CompletableFuture<Void> work) {
    static Job start(TestMount mount, String directory, AtomicBoolean over) {
      Recorder recorder = new Recorder(mount.path(directory), directory.hashCode());
      recorder.workAndSync(Duration.ofMillis(200));
      return new Job(mount, directory, recorder, recorder.workUntil(over));
    }
  }

  private final Path folder;
  private final TestCluster cluster;
  private final TestMount witness;

  private InterruptionsMain(Path folder, TestCluster cluster, TestMount witness) {
    this.folder = folder;
    this.cluster = cluster;
    this.witness = witness;
  }

  public static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[0]);
    Shell.ok(List.of("ip", "link", "set", "lo", "up"));
    try (TestCluster cluster =
            TestCluster.start(
                List.of(folder.resolve("server")),
                TestCluster.CAPACITY,
                List.of(),
                "session-timeout: " + TIMEOUT.toSeconds() + "s");
        TestMount witness = TestMount.of(cluster, folder.resolve("witness"), "-o", "dirsync")) {
      for (int round = 0; round < Integer.parseInt(arguments[1]); round++) {
        new InterruptionsMain(folder.resolve("round" + round), cluster, witness).play(round);
      }
      ClusterCheck.assertClean(cluster);
    }
  }

  private void play(int round) throws Exception {
    Files.createDirectory(witness.path("alone" + round));
    Files.createDirectory(witness.path("contended" + round));
    try (TestMount paused = TestMount.of(cluster, folder.resolve("paused"));
        TestMount partitioned =
            TestMount.inGroup(Interruption.GROUP, cluster, folder.resolve("partitioned"))) {
      AtomicBoolean over = new AtomicBoolean();
      Job contended = Job.start(round % 2 == 0 ? partitioned : paused, "contended" + round, over);
      Job alone = Job.start(round % 2 == 0 ? paused : partitioned, "alone" + round, over);
      long began = System.nanoTime();
      Shell.bash(
          String.join(
              "\n",
              "trap '%s; %s' EXIT"
                  .formatted(
                      Interruption.PAUSE.end(paused), Interruption.PARTITION.end(partitioned)),
              Interruption.PAUSE.begin(paused),
              Interruption.PARTITION.begin(partitioned),
              "sleep " + LENGTH.toSeconds(),
              "cp -a '%s' '%s'"
                  .formatted(witness.path(contended.directory()), folder.resolve("seen")),
              "touch '%s'".formatted(witness.path("copied" + round)),
              "cp -a '%s' '%s'"
                  .formatted(witness.path(alone.directory()), folder.resolve("read"))));
      over.set(true);
      System.out.printf("round %d, no conflict: %s%n", round, judgeAlone(alone));
      System.out.printf(
          "round %d, session ended: %s%n",
          round, judgeContended(contended, began + LENGTH.toNanos()));
    }
  }

  /** No call fails, and an orderly unmount leaves every change. */
  private String judgeAlone(Job job) throws Exception {
    job.work().get(1, TimeUnit.MINUTES);
    job.recorder().step();
    job.mount().unmount();
    return job.recorder().judge(Tree.read(witness.path(job.directory())), false);
  }

  /**
   * The other mount has seen the tree of one moment, as after a crash. The next session redoes the
   * rest; only a call that was in flight may fail.
   */
  private String judgeContended(Job job, long interruptedNanos) throws Exception {
    boolean hasFailed = job.work().handle((_, failure) -> failure != null).get(1, TimeUnit.MINUTES);
    job.mount().unmount();
    assertThat(job.mount().log()).noneMatch(line -> line.contains("rescued the unsent content"));
    assertThat(job.recorder().hasLost(Tree.read(witness.path(job.directory()))))
        .as("a call that has returned is missing")
        .isFalse();
    Tree seen = Tree.read(folder.resolve("seen"));
    job.recorder().cutAt(interruptedNanos);
    return job.recorder().judge(seen, true) + (hasFailed ? "; a call failed" : "");
  }
}
