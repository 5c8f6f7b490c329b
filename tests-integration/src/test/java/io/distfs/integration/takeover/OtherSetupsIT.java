package io.distfs.integration.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.JoinedCluster;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Take-over and recovery for other users, machines, options and servers than the plainest. */
@Tag("full")
final class OtherSetupsIT {
  /**
   * {@code survives PID_FILE MOUNT FILE}: a descriptor and its inode number outlast an upgrade and
   * a kill.
   */
  private static final String SURVIVES =
      """
          survives() {
            local before pid
            exec 7<"$2/$3" 8<"$2/${3%/*}"
            before=$(stat -Lc %i /dev/fd/8; cksum <"$2/$3")
            distfs-mount --upgrade "$2"
            pid=$(<"$1")
            kill -KILL $pid
            [[ $(sleep 1; stat -Lc %i /dev/fd/8; cksum <&7) == "$before" ]] # once the attributes have expired
            exec 7<&- 8<&-
            until [[ -s $1 && $(<"$1") != $pid ]]; do sleep 0.1; done
          }
          """;

  @TempDir private Path folder;

  private String script(String text) {
    return "set -euo pipefail; PATH=%s:$PATH; cd %s%n%s%s"
        .formatted(Checkout.file("bin"), folder, SURVIVES, text);
  }

  @Test
  void aRemoteReadOnlyMountKeepsItsSnapshotOpen() throws IOException {
    try (TestHosts hosts = TestHosts.make(4);
        JoinedCluster cluster = new JoinedCluster(folder, hosts)) {
      JoinedCluster.Server first = cluster.begin(0);
      cluster.join(first, 1);
      cluster.join(first, 2);
      cluster.awaitWhole(first, 3);
      Path writer = cluster.mount(first);
      Shell.bash("cd " + writer + "; mkdir -p sub/d; head -c 5M /dev/urandom >sub/d/f; sync .");
      cluster.distfs(first, "snapshot", "create", writer + "/sub", "s");
      Files.writeString(
          folder.resolve("token"), cluster.distfs(first, "token", "mount", "--read-only"));
      Path reader =
          cluster.mountOn(
              first,
              hosts.host(3),
              "--servers",
              first.host().address(),
              "--token-file",
              folder.resolve("token").toString(),
              "-o",
              "subdir=/sub");
      cluster.awaitWhole(first, 3);
      first.process().kill(); // the only one that the arguments name
      Shell.bash(
          script(
              "rm token; survives %1$s.pid %1$s .snapshots/s/d/f; pid=$(<%1$s.pid); kill $pid; tail --pid=$pid -f /dev/null"
                  .formatted(reader)));
      assertThat(Path.of(reader + ".log")).content().doesNotContain("is lost");
    }
  }

  /** In a mount namespace where /dev/fuse is for everybody, as with udev. */
  @Test
  void anOrdinaryUserKeepsAMountWithAnAwkwardName() throws IOException {
    try (TestCluster cluster =
        TestCluster.start(
            List.of(folder.resolve("server")), "1GiB", List.of(), "other-users: allowed")) {
      Files.writeString(
          folder.resolve("as-user"),
          script(
              """
          cd home
          export HOME=$PWD XDG_RUNTIME_DIR=$PWD DISTFS_CLASS_ARCHIVE=off
          point=$'it\\'s $(a) \\xc3\\xa4'
          PATH=$PWD/$point/bin:$PATH distfs-mount "$point" --servers %1$s -o own-root=true --log-file log --pid-file pid
          echo mine >"$point/f"
          survives pid "$point" ./f
          distfs-mount witness --servers %1$s --log-file witness.log
          python3 -B %2$s 3 pid "$point" witness
          fusermount3 -u witness
          distfs-mount --upgrade --all | grep -F "$point"
          pid=$(<pid)
          fusermount3 -u "$point"
          tail --pid=$pid -f /dev/null
          """
                  .formatted(
                      cluster.addresses(),
                      Checkout.file(
                          "tests-integration/src/test/resources/tools/busy_writers.py"))));
      Shell.bash(
          script(
              """
          chmod 755 .
          install -d -o 65534 home
          unshare --mount --propagation private bash -euc '
            mknod -m 666 fuse c 10 229
            mount --bind fuse /dev/fuse
            setpriv --reuid 65534 --regid 65534 --clear-groups bash as-user'
          """));
    }
  }
}
