package io.distfs.integration.takeover;

import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Planned replacements of the daemon. */
final class TakeOverIT {
  @TempDir private static Path shared;
  private static TestCluster cluster;
  private static TestMount other;

  @TempDir private Path folder;

  @BeforeAll
  static void start() {
    cluster = TestCluster.start(shared.resolve("cluster"), 1);
    other = TestMount.of(cluster, shared.resolve("other"));
  }

  @AfterAll
  static void stop() {
    try {
      other.close();
    } finally {
      cluster.close();
    }
  }

  @Test
  @Tag("core")
  void programsNoticeNoUpgrade() throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, "")) {
      kept.replaceUnderLoad("upgrade", 2, other);
    }
  }

  @Tag("full")
  @Test
  void programsNoticeNoneOfFiftyUpgrades() throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, "")) {
      kept.replaceUnderLoad("upgrade", 50, other);
    }
  }

  @Test
  void aRefusalNamesItsCauseAndChangesNothing() throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, "")) {
      kept.run(
          """
          pid=$(<$D/mount.pid)
          exec 7>$M/refused
          echo 'bogus: 1' >$D/mount.yaml
          refused "unknown key 'bogus'" distfs-mount --upgrade $M
          echo 'subdir: /elsewhere' >$D/mount.yaml
          refused 'subdir cannot change' distfs-mount --upgrade $M
          echo still >&7
          [[ $(<$M/refused) == still && $(<$D/mount.pid) == $pid ]]
          """);
    }
  }

  @Tag("full")
  @Test
  void theDaemonServesOnWhenItsSuccessorFails() throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, "")) {
      kept.run(
          """
          pid=$(<$D/mount.pid)
          exec 7>>$M/served
          flock 7
          flock $M/served true 7>&- &
          waiter=$!
          for message in 1 2 3; do for failure in 'KILL status 137' 'STOP did not respond'; do
            echo "exec python3 $tools/failing_successor.py $message ${failure%% *} $(type -p distfs-mount)" '"$@"' >$D/launcher
            chmod +x $D/launcher
            refused "${failure#* }" env DISTFS_JAVA_OPTS=-Ddistfs.launcher=$D/launcher distfs-mount --upgrade $M --wait 20s
            echo $message >&7
            sync $M/served
            [[ $(pgrep -cP $pid) == 1 ]]
          done; done
          signal_servers STOP
          refused '' distfs-mount --upgrade $M --wait 10s &
          await pgrep -P $pid -f -- --take-over
          refused 'in progress' distfs-mount --upgrade $M
          wait $!
          signal_servers CONT
          kill -0 $waiter
          exec 7>&-
          wait $waiter
          [[ $(wc -l <$M/served) == 6 && $(<$D/mount.pid) == $pid ]]
          """);
    }
  }

  @Tag("full")
  @Test
  void aSeparateKeeperBridgesSupervisedDaemons() throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, "")) {
      kept.run(
          """
          keeper() { distfs-csi keeper --socket $D/keeper &>>$D/keeper.log & keeper=$!; }
          held() { (($(grep -c 'holds the mount' $D/mount.log) >= $1)); }
          daemon() {
            local before=$(<$D/mount.pid)
            distfs-mount $M -f --take-over --servers $servers -o suid,dev,keeper=$D/keeper,write-behind=true,local-reads=false --pid-file $D/mount.pid --log-file $D/mount.log &>/dev/null &
            daemon=$!
            await replaced $before
          }
          trap 'signal_servers CONT; kill -KILL $(jobs -p)' EXIT
          keeper
          mkfifo $D/lines
          cat $D/lines >$M/bridged &
          writer=$!
          exec 7<>$D/lines
          daemon 7>&-
          await held 1
          refused supervisor distfs-mount --upgrade $M
          old=$daemon
          daemon 7>&-
          kill $old
          wait $old
          echo 1 >&7
          kill -KILL $keeper
          keeper 7>&-
          await held 3
          old=$daemon
          daemon 7>&-
          kill $daemon
          wait $daemon
          await test ! -e /proc/$old/cwd # it idles only while its successor lives
          echo 2 >&7
          daemon 7>&-
          await grep -q 2 $M/bridged
          sync $M
          kill -KILL $daemon
          daemon 7>&-
          head -c 10M /dev/zero | dd of=%s conv=fsync iflag=fullblock bs=1M
          kill_stuck_daemon $M/paged daemon 7>&-
          daemon 7>&-
          echo 3 >&7
          exec 7>&-
          wait $writer
          [[ $(xargs <$M/bridged) == '1 2 3' ]]
          umount -i $M
          rmdir $M # detaches the copies in other tests' namespaces
          wait $daemon
          """
              .formatted(other.path("paged")));
    }
  }
}
