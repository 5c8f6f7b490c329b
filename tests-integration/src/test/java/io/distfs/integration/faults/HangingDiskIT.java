package io.distfs.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.admin.AdminClient;
import io.distfs.integration.harness.LoopDevice;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk that neither answers nor fails: its server cannot lead, and the others go on. */
@Tag("full")
final class HangingDiskIT {
  private static final int SERVERS = 3;
  private static final int DEVICE_MEBIBYTES = 640;

  /** More than a leader takes into the queue before its disk. */
  private static final int FILES = 1500;

  @TempDir private Path folder;

  @Test
  void filesAreMadeWhileTheLeadersDiskHangs() throws IOException {
    List<LoopDevice> devices = new ArrayList<>();
    try {
      for (int i = 1; i <= SERVERS; i++) {
        devices.add(LoopDevice.ext4(folder.resolve("disk" + i), DEVICE_MEBIBYTES));
      }
      List<Path> folders = devices.stream().map(LoopDevice::mountPoint).toList();
      try (TestCluster cluster = TestCluster.start(folders, "300MiB", List.of());
          TestMount mount = TestMount.of(cluster, folder)) {
        makeFiles(mount.path("before"), 10);
        LoopDevice hanging = devices.get(leader(cluster).value() - 1);
        hanging.freeze();
        try {
          makeFiles(mount.path("meanwhile"), FILES);
        } finally {
          hanging.thaw(); // else its server could not even be killed
        }
        ClusterCheck.assertClean(cluster);
        assertThat(mount.path("meanwhile").toFile().list()).hasSize(FILES);
      }
    } finally {
      devices.forEach(LoopDevice::close);
    }
  }

  private static void makeFiles(Path directory, int count) throws IOException {
    Files.createDirectory(directory);
    for (int i = 0; i < count; i++) {
      Files.writeString(directory.resolve("file" + i), "content " + i);
    }
  }

  private static ServerId leader(TestCluster cluster) {
    List<HostPort> addresses =
        cluster.servers().stream().map(server -> HostPort.parse(server.address())).toList();
    try (AdminClient client = new AdminClient(addresses)) {
      return Objects.requireNonNull(client.clusterState().leader());
    }
  }
}
