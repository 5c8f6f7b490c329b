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

/** What becomes of unsent changes if their mount ends while it has no daemon. */
final class EndedMountIT {
  /** An unmount of type fuseblk would wait for a daemon. */
  private static final String OPTIONS = "write-behind=true,no_blkdev";

  private static final String STEPS =
      """
      name=${D##*/}
      head -c 300K /dev/urandom >$D/data
      write_in_outage() {
        exec 7>$M/$name
        chown 65534 $M/$name
        sync $M/$name
        signal_servers STOP
        cat $D/data >&7
        exec 7>&-
      }
      is_sent() { cmp $D/data $other/$name; }
      daemon() {
        distfs-mount $M -f --servers $servers -o suid,dev,$options,keeper=$D/keeper,rescue-directory=$D/rescue \\
          --pid-file $D/mount.pid "$@" &>>$D/mount.log &
        daemon=$!
      }
      serves() { grep -qx $daemon $D/mount.pid; }
      kill_under_separate_keeper() {
        trap 'signal_servers CONT; kill -KILL $(jobs -p)' EXIT
        distfs-csi keeper --socket $D/keeper &>$D/keeper.log &
        keeper=$!
        daemon --take-over
        await serves
        await grep -q 'holds the mount' $D/mount.log
        write_in_outage
        kill -KILL $daemon
        wait $daemon || (($? == 137))
      }
      """;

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

  private void run(String script) throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, "", OPTIONS)) {
      kept.run("other=%s options=%s%n%s%s".formatted(other.point(), OPTIONS, STEPS, script));
    }
  }

  @Test
  void aKillDuringTheLastFlushLosesNothing() throws IOException {
    run(
        """
        pid=$(<$D/mount.pid) keeper=$(pgrep -P $(<$D/mount.pid))
        socket=/run/distfs/mount-$(findmnt -rno MAJ:MIN $M).takeover
        test -e $socket
        write_in_outage
        umount -ic $M
        await test ! -e $socket # the flush begins
        kill -KILL $pid
        signal_servers CONT
        timeout 60 tail --pid=$keeper -f /dev/null
        is_sent
        """);
  }

  @Tag("full")
  @Test
  void aNewMountFirstSendsWhatOnlyABindMountIsLeftOf() throws IOException {
    run(
        """
        mkdir $D/bound
        mount --bind $M $D/bound
        kill_under_separate_keeper
        umount -ic $M
        signal_servers CONT
        daemon --take-over
        await serves
        umount -ic $D/bound
        is_sent
        ls -l /proc/$keeper/fd | grep 'mnt:'
        umount -i $M
        wait $daemon
        """);
  }

  @Tag("full")
  @Test
  void startsWithAWrongSettingDoNotUseUpTheLastFlush() throws IOException {
    run(
        """
        kill_under_separate_keeper
        umount -ic $M
        signal_servers CONT
        touch $D/rescue.file
        for _ in {1..6}; do
          fails rescue.file distfs-mount $M -f --servers $servers -o keeper=$D/keeper,rescue-directory=$D/rescue.file
        done
        daemon
        await serves
        is_sent
        umount -i $M
        wait $daemon
        """);
  }

  @Tag("full")
  @Test
  void aNewMountRescuesWhatItCannotSendEvenIfItIsToldToStop() throws IOException {
    run(
        """
        kill_under_separate_keeper
        umount -ic $M
        daemon -o operation-deadline=10s,no_allow_other --wait 1s
        await grep -q -e 'sending its unsent changes' -e 'not mounted' $D/mount.log
        kill $daemon
        wait $daemon || (($? == 143))
        cmp $D/data "$(find $D/rescue -size +100k -type f -user root)"
        """);
  }
}
