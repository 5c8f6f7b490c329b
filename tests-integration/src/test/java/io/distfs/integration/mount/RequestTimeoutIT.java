package io.distfs.integration.mount;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Daemons that find {@code fs.fuse.default_request_timeout} set. The sysctl is global, so they see
 * a fake one in a mount namespace of their own.
 */
@Tag("idle")
final class RequestTimeoutIT {
  private static final String SCRIPT =
      """
      set -euo pipefail
      distfs_mount=$1 servers=$2; cd "$3"
      trap 'umount -q -i -l new earlier || true' EXIT
      start() {
        "$distfs_mount" "$1" --servers "$servers" -o "keeper=off,rescue-directory=$PWD/rescue" \\
          --log-file "$PWD/$1.log" --pid-file "$PWD/$1.pid"
      }
      mount -t tmpfs fake /proc/sys/fs
      start earlier
      mkdir /proc/sys/fs/fuse
      echo 60 >/proc/sys/fs/fuse/default_request_timeout
      start new
      echo text >new/file
      sync new/file
      "$distfs_mount" --upgrade earlier
      grep -q text earlier/file
      daemons=$(cat new.pid earlier.pid)
      umount -i new earlier
      for daemon in $daemons; do tail -s 0.1 --pid "$daemon" -f /dev/null; done
      """;

  @Test
  void aNewMountNegotiatesAndASuccessorKeepsTheFirstDaemonsLimit(@TempDir Path directory) {
    boolean canNegotiate = Files.exists(Path.of("/proc/sys/fs/fuse/default_request_timeout"));
    try (TestCluster cluster = TestCluster.start(directory, 1)) {
      String terminal =
          Shell.ok(
              List.of(
                  "unshare",
                  "--mount",
                  "bash",
                  "-c",
                  SCRIPT,
                  "bash",
                  Checkout.bin("distfs-mount"),
                  cluster.addresses(),
                  directory.toString()));

      assertThat(terminal)
          .containsPattern("warning: the kernel aborts .* over " + (canNegotiate ? 65_535 : 60));
      assertThat(directory.resolve("earlier.log"))
          .content()
          .contains("over 60 s", "mount again with the direct adapter, for 65535 s");
    }
  }
}
