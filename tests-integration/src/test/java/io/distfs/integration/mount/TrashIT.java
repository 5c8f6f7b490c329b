package io.distfs.integration.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.admin.AdminClient;
import io.distfs.integration.faults.ClusterCheck;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TwoMounts;
import io.distfs.shared.cluster.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The trash through two mounts that write behind. */
final class TrashIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int FILES = 301;

  @TempDir private Path folder;

  @Test
  void oneMvUndoesRmAndEmptyingDeletesTheRest() {
    try (TwoMounts mounts = TwoMounts.start(folder)) {
      run(
          mounts,
          """
          mkdir -p original/{sub,empty} "$one/home"
          for i in {1..300}; do echo $i >original/sub/$i; done
          head -c 1M /dev/urandom >original/large
          ln -s large original/link
          "$distfs" set "$one/home" trash=7d
          cp -a original "$one/home/project"
          sync "$one/home"
          """);
      long before = logIndex(mounts);
      run(mounts, "rm -r \"$one/home/project\"; sync \"$one/home\"");
      assertThat(logIndex(mounts) - before)
          .as("log entries: synchronous removals take one each")
          .isLessThan(FILES);
      awaitInTrash(mounts);
      run(
          mounts,
          """
          mv "$one"/.trash/*/home/project "$one/home"
          diff -r original "$one/home/project"
          diff -r original "$other/home/project"
          rm -r "$other/home/project"
          """);
      awaitInTrash(mounts);
      assertThat(run(mounts, "! \"$distfs\" trash empty \"$one/home\""))
          .contains("not the mount point");
      run(
          mounts,
          """
          mv "$other"/.trash/*/home/project/sub "$other/home"
          "$distfs" trash empty "$one"
          diff -r original/sub "$one/home/sub"
          """);
      assertThat(mounts.other().path(".trash")).isEmptyDirectory();
      ClusterCheck.assertClean(mounts.cluster().addresses());
    }
  }

  /**
   * The files, the link and the three directories. Polling holds leases on them, which each move
   * must recall.
   */
  private void awaitInTrash(TwoMounts mounts) {
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(300))
        .untilAsserted(
            () ->
                assertThat(run(mounts, "find \"$other/.trash\" -path '*/project*'").lines())
                    .hasSize(FILES + 4));
  }

  private static long logIndex(TwoMounts mounts) {
    List<HostPort> servers = HostPort.parseAll(mounts.cluster().addresses());
    try (AdminClient admin = new AdminClient(servers)) {
      return admin.verify(servers.getFirst()).appliedIndex();
    }
  }

  private String run(TwoMounts mounts, String script) {
    return Shell.bash(
        "cd '%s'; one='%s' other='%s' distfs='%s'%n%s"
            .formatted(
                folder,
                mounts.one().point(),
                mounts.other().point(),
                Checkout.bin("distfs"),
                script));
  }
}
