package io.distfs.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.HealthClient;
import io.distfs.integration.harness.LoopDevice;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.health.HealthCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After an error ext4 refuses writes, and still calls itself writable. */
final class ReadOnlyDiskIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @Test
  void idleServerNoticesIt(@TempDir Path folder) {
    try (LoopDevice disk = LoopDevice.ext4(folder.resolve("disk"), 128);
        TestCluster cluster =
            TestCluster.start(
                List.of(folder.resolve("server")),
                "64MiB",
                List.of(),
                "disks: " + disk.mountPoint());
        AdminClient admin = new AdminClient(HostPort.parseAll(cluster.addresses()))) {
      await()
          .atMost(LIMIT)
          .until(() -> cluster.servers().getFirst().logTail().contains(" is in use"));
      assertThat(HealthClient.ask(admin).has(HealthCode.DISK_FAILING)).isFalse();

      Shell.ok(
          List.of("mount", "-o", "remount,errors=remount-ro,abort", disk.mountPoint().toString()));

      await().atMost(LIMIT).until(() -> HealthClient.ask(admin).has(HealthCode.DISK_FAILING));
    }
  }
}
