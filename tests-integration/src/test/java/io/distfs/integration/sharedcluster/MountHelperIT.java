package io.distfs.integration.sharedcluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.MountProcesses;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** mount(8) and fstab(5) mount it by the helper in /sbin, which ./run-tests puts there. */
final class MountHelperIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir private Path folder;

  @AfterEach
  void awaitTheMounts() {
    MountProcesses.awaitEnd(folder);
  }

  @Test
  void mountMountsWithItsOptionsAndReturnsWhenItWorks(SharedCluster shared) throws Exception {
    Path point = Files.createDirectory(folder.resolve("mnt"));
    Shell.bash(
        """
        mount -t fuse.distfs %1$s '%2$s' -o rw,dev,noatime
        trap 'umount "%2$s"' EXIT
        echo content > '%2$s/file'
        grep -q content '%2$s/file'
        findmnt -no SOURCE '%2$s' | grep -qx '%1$s'
        [[ $(findmnt -no VFS-OPTIONS '%2$s') == rw,nosuid,noatime ]]
        mount -o remount,suid '%2$s'
        [[ $(findmnt -no VFS-OPTIONS '%2$s') == rw,noatime ]]
        """
            .formatted(shared.servers().addresses(), point));
    Shell.bash(
        """
        echo '%1$s %2$s fuse.distfs ro,suid,noauto 0 0' > '%3$s/fstab'
        mount --fstab '%3$s/fstab' '%2$s'
        trap 'umount "%2$s"' EXIT
        grep -q content '%2$s/file'
        [[ $(findmnt -no VFS-OPTIONS '%2$s') == ro,nodev,relatime ]]
        ! touch '%2$s/other' 2>/dev/null
        """
            .formatted(shared.servers().addresses(), point, folder));
  }

  @ParameterizedTest
  @ValueSource(strings = {"direct", "jnr"})
  void setIdProgramsAndDevicesHaveNoEffectByDefault(String adapter, SharedCluster shared) {
    Shell.bash(
        """
        cd '%2$s'; mkdir mnt
        mount -t fuse.distfs %1$s mnt -o defaults,adapter=%3$s
        trap 'umount mnt' EXIT
        install -m 4755 -o 1234 /usr/bin/id mnt/id; mknod mnt/null c 1 3
        user=$(mnt/id -u); said=$(cat mnt/null 2>&1) || true
        rm mnt/id mnt/null
        [[ $user == 0 && $said == *'Permission denied' ]]
        """
            .formatted(shared.servers().addresses(), folder, adapter));
  }

  /** In a mount namespace of its own, with an fstab and a /dev/fuse as on a user's machine. */
  @Test
  void anOrdinaryUserMountsWhatFstabLetsUsersMount() throws Exception {
    try (TestCluster cluster = TestCluster.start(folder, 1)) {
      cluster.killAll();
      Path config = cluster.servers().getFirst().config();
      Files.writeString(config, "other-users: allowed\n", StandardOpenOption.APPEND);
      cluster.startAll();
      cluster.awaitLeader();
      Shell.bash(
          """
          cd '%1$s'
          chmod 755 .
          mkdir home mnt
          chown nobody home mnt
          echo '%2$s %1$s/mnt fuse.distfs user,noauto,log-file=%1$s/home/log 0 0' > fstab
          cat > as-user <<'EOF'
          mount '%1$s/mnt'
          findmnt -no FSTYPE,OPTIONS '%1$s/mnt' | grep -w nosuid | grep -q '^fuse.distfs'
          df '%1$s/mnt' > /dev/null
          umount '%1$s/mnt'
          ! findmnt '%1$s/mnt'
          EOF
          unshare --mount --propagation private bash -euc '
            mknod -m 666 fuse c 10 229
            mount --bind fuse /dev/fuse
            mount --bind fstab /etc/fstab
            setpriv --reuid nobody --regid nogroup --clear-groups bash -euo pipefail as-user
          '
          """
              .formatted(folder, cluster.addresses()));
    }
  }

  @Test
  void aMountIsMadeReadOnlyAndWritableAgain(SharedCluster shared) throws Exception {
    Path point = Files.createDirectory(folder.resolve("mnt"));
    Shell.bash(
        """
        mount -t fuse.distfs %1$s '%2$s' -o rw,noatime
        trap 'umount "%2$s"' EXIT
        echo content > '%2$s/remounted-file'
        mount -o remount,ro '%2$s'
        touch '%2$s/remounted-other' 2>/dev/null && exit 1
        grep -q content '%2$s/remounted-file'
        mount -t fuse.distfs %1$s '%2$s' -o remount,rw
        touch '%2$s/remounted-other'
        findmnt -no SOURCE '%2$s' | grep -qx '%1$s'
        """
            .formatted(shared.servers().addresses(), point));
  }

  @Test
  void anUnknownOptionIsRefusedByName(SharedCluster shared) throws Exception {
    Path point = Files.createDirectory(folder.resolve("mnt"));
    Shell.Output output =
        Shell.run(
            LIMIT,
            List.of(
                "mount",
                "-t",
                "fuse.distfs",
                shared.servers().addresses(),
                point.toString(),
                "-o",
                "rw,frobnicate"));
    assertThat(output.status()).isNotZero();
    assertThat(output.text()).contains("frobnicate");
    assertThat(Shell.run(LIMIT, List.of("findmnt", point.toString())).status()).isNotZero();
  }
}
