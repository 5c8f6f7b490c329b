package io.distfs.integration.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.faults.ClusterCheck;
import io.distfs.integration.harness.BitRot;
import io.distfs.integration.harness.ConstantMaintenance;
import io.distfs.integration.harness.DataServices;
import io.distfs.integration.harness.Drainer;
import io.distfs.integration.harness.LoopDevice;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.SpaceCheck;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.maintenance.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random system calls beside ext4 with every data service, on four servers that compact, scrub and
 * drain all the time while bits flip on one of them.
 */
final class WholeProductFuzzIT {
  private static final int SERVERS = 4;
  private static final int MEBIBYTES = 512;
  private static final long ROT_PERIOD_SECONDS = 5;

  @TempDir private Path folder;

  @Test
  @Tag("alone")
  void twentySecondsOfRandomCallsAgreeWithExt4() throws IOException, InterruptedException {
    agrees(Duration.ofSeconds(20));
  }

  @Test
  @Tag("full")
  void tenMinutesOfRandomCallsAgreeWithExt4() throws IOException, InterruptedException {
    agrees(Duration.ofMinutes(10));
  }

  private void agrees(Duration time) throws IOException, InterruptedException {
    try (TestCluster cluster = TestCluster.startWithDisks(folder, SERVERS)) {
      List<HostPort> addresses = HostPort.parseAll(cluster.addresses());
      try (TestMount mount = TestMount.of(cluster, folder, "-o", "noatime")) {
        // The sequences remove their files, so this one ensures that there are bits to flip.
        byte[] kept = new byte[4 << 20];
        new SplittableRandom(1).nextBytes(kept);
        Files.write(mount.path("kept"), kept, StandardOpenOption.CREATE, StandardOpenOption.SYNC);
        amidUpkeep(cluster, mount, time);
        ClusterCheck.assertClean(cluster);
        mount.unmount();
        try (TestMount fresh = TestMount.of(cluster, folder.resolve("fresh"))) {
          assertThat(fresh.path("kept")).hasBinaryContent(kept);
        }
      }
      SpaceCheck.assertAllReturns(addresses, () -> {});
    }
  }

  private void amidUpkeep(TestCluster cluster, TestMount mount, Duration time)
      throws InterruptedException {
    List<HostPort> addresses = HostPort.parseAll(cluster.addresses());
    List<Path> data = cluster.servers().stream().map(ServerProcess::data).toList();
    AtomicLong flipped = new AtomicLong();
    try (var _ = new ConstantMaintenance(Operation.COMPACT, data);
        var scrub = new ConstantMaintenance(Operation.SCRUB, data);
        var _ = new Drainer(addresses, cluster.servers())) {
      try (ScheduledExecutorService rot = Executors.newSingleThreadScheduledExecutor()) {
        // Always on one server: the others keep an intact replica of every block.
        Future<?> rotting =
            rot.scheduleWithFixedDelay(
                () -> flipped.addAndGet(BitRot.scatter(cluster.servers().getFirst(), 1)),
                ROT_PERIOD_SECONDS,
                ROT_PERIOD_SECONDS,
                TimeUnit.SECONDS);
        compare(addresses, mount, time);
        assertThat(rotting).isNotDone();
      }
      scrub.awaitSuccess();
      System.out.printf(
          "%s bits flipped, %d replicas restored%n", flipped, scrub.total("repaired"));
      assertThat(flipped).hasPositiveValue();
    }
  }

  private void compare(List<HostPort> addresses, TestMount mount, Duration time)
      throws InterruptedException {
    try (LoopDevice ext4 = LoopDevice.ext4(folder.resolve("ext4"), MEBIBYTES);
        DataServices services = new DataServices(addresses)) {
      ext4.remountWith("noatime");
      int _ =
          OwnThread.run(
              () ->
                  new Differential(
                          ext4.mountPoint(),
                          Differential.Subject.mounted(mount.point()),
                          Choice.all(),
                          _ -> new WithSnapshots(services))
                      .runFor(time));
    }
  }
}
