package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.JoinedCluster;
import io.distfs.integration.harness.LoopDevice;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestHosts;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The procedures of docs/operations/disks.md, on separate hosts and loop devices under a writer.
 */
@Tag("full")
final class DisksIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final int DEVICE_MEBIBYTES = 400;

  @TempDir private Path folder;
  private final List<LoopDevice> devices = new ArrayList<>();
  private final byte[] large = new byte[24 << 20];

  @AfterEach
  void removeDevices() {
    devices.forEach(LoopDevice::close);
  }

  @Test
  void disksAreAddedDrainedLostHungAndReplacedWithoutAnError() throws IOException {
    LoopDevice first = device(LoopDevice::xfs);
    LoopDevice second = device(LoopDevice::ext4);
    new SplittableRandom(1).nextBytes(large);
    try (TestHosts hosts = TestHosts.make(3);
        JoinedCluster cluster = new JoinedCluster(folder, hosts)) {
      JoinedCluster.Server owner =
          cluster.begin(cluster.install(0, folder.resolve("a"), "512MiB", List.of()));
      JoinedCluster.Server other = cluster.install(1, folder.resolve("b"), "256MiB", List.of());
      other.process().configure(List.of("disks: [%s/b1, %<s/b2]".formatted(folder)));
      cluster.join(owner, other);
      JoinedCluster.Server third =
          cluster.join(owner, cluster.install(2, folder.resolve("c"), "512MiB", List.of()));
      Path mount = cluster.mount(owner);
      try (FileOutputStream file = new FileOutputStream(mount.resolve("large").toFile())) {
        file.write(large);
        file.getFD().sync();
      }
      try (SteadyWriter writer = new SteadyWriter(mount, "file")) {
        Operator operator = new Operator(cluster, owner, other, writer);
        operator.add(first, second);
        operator.remove(owner.process().data().resolve("blocks"));
        operator.loseAndMountAgain(
            first, () -> assertThat(mount.resolve("large")).hasBinaryContent(large));
        operator.hang(second);
        operator.replace(first);
        writer.awaitProgress();
        cluster.distfs(other, "compact", "--wait");
        assertThat(cluster.distfs(other, "scrub", "--wait", "--json")).contains("\"damaged\" : 0");
        Path fresh = cluster.mount(third);
        writer.verifyThrough(fresh);
        assertThat(fresh.resolve("large")).hasBinaryContent(large);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(owner.process().logTail(), e);
      }
    }
  }

  private LoopDevice device(BiFunction<Path, Integer, LoopDevice> make) {
    devices.add(make.apply(folder.resolve("disk" + devices.size()), DEVICE_MEBIBYTES));
    return devices.getLast();
  }

  /** Works on the disks of server 1, with commands on another host. */
  private record Operator(
      JoinedCluster cluster,
      JoinedCluster.Server owner,
      JoinedCluster.Server console,
      SteadyWriter writer) {
    void add(LoopDevice first, LoopDevice second) {
      owner
          .process()
          .configure(List.of("disks: " + first.mountPoint() + ", " + second.mountPoint()));
      Shell.bash("kill -HUP " + owner.process().pid());
      awaitState(first, "ok");
      awaitState(second, "ok");
      assertThat(cluster.distfs(console, "disks"))
          .containsPattern("1 +" + first.mountPoint() + " +ok")
          .containsPattern("2 +\\S+/b2 +ok")
          .doesNotContainPattern("2 +\\S+/blocks");
    }

    void remove(Path disk) {
      assertThat(cluster.distfs(console, "disks", "drain", "1", disk.toString(), "--wait"))
          .contains("holds no block");
      forget(disk);
      assertThat(disk).isDirectoryNotContaining("glob:**.blk");
    }

    void loseAndMountAgain(LoopDevice disk, Runnable meanwhile) {
      lose(disk);
      meanwhile.run();
      heal();
      disk.unmount(); // the running server has released it
      disk.mount();
      awaitState(disk, "ok");
    }

    void hang(LoopDevice disk) {
      disk.freeze();
      try {
        awaitState(disk, "failing");
        awaitPage("api/v1/health", "DISK_FAILING");
        heal();
      } finally {
        disk.thaw();
      }
      awaitState(disk, "ok");
    }

    void replace(LoopDevice disk) {
      lose(disk);
      disk.unmount();
      try {
        owner.process().kill();
        owner.process().start();
        awaitState(disk, "missing");
        heal();
        forget(disk.mountPoint());
        writer.awaitProgress();
        assertThat(disk.mountPoint()).isEmptyDirectory();
        Shell.ok(List.of("mkfs.xfs", "-qf", disk.mountPoint().resolveSibling("image").toString()));
      } finally {
        disk.mount();
      }
      awaitState(disk, "ok");
    }

    private void lose(LoopDevice disk) {
      disk.cutPower();
      awaitState(disk, "missing");
      awaitPage("api/v1/health", "DISK_MISSING");
    }

    private void forget(Path disk) {
      assertThat(cluster.distfs(console, "disks", "forget", "1", disk.toString()))
          .contains("is forgotten");
    }

    private void heal() {
      writer.awaitProgress();
      assertThat(cluster.distfs(console, "heal", "--wait"))
          .contains("every block has its replicas");
    }

    private void awaitState(LoopDevice disk, String state) {
      awaitPage("api/v1/disks", disk.mountPoint() + "\",\\s*\"state\" ?: ?\"" + state);
    }

    private void awaitPage(String page, String pattern) {
      await()
          .atMost(PATIENCE)
          .pollInterval(Duration.ofSeconds(1))
          .untilAsserted(
              () ->
                  assertThat(
                          console
                              .host()
                              .ok("curl", "-s", "--noproxy", "*", "http://127.0.0.1:8400/" + page))
                      .containsPattern(pattern));
    }
  }
}
