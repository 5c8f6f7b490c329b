package io.distfs.integration.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.ReleasedBuild;
import io.distfs.integration.harness.SourceEdit;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What becomes of a mount after kill -9 of its daemon. */
final class RecoveryIT {
  private static final String WITHOUT_RESEND =
      KeptMount.ANY_DEATHS + " -Ddistfs.withoutResend=true";

  @TempDir private static Path shared;
  private static TestCluster cluster;
  private static TestMount other;

  @TempDir private Path folder;

  @BeforeAll
  static void start() {
    cluster = TestCluster.admittingReleasedMounts(shared.resolve("cluster"), 1);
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
  void locksMappingsAndListingsOutliveKills() throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, "")) {
      kept.replaceUnderLoad("kill", 2, other);
    }
  }

  @Test
  void nothingIsLostInSilenceOnAnOlderKernel() throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, WITHOUT_RESEND)) {
      kept.replaceUnderLoad("kill-without-resend", 2, other);
    }
  }

  @Test
  void writersNoticeNoKill() throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, "")) {
      killUnderWriters(kept, 3, "", "");
    }
  }

  @Tag("full")
  @Test
  void writersNoticeNoneOfAHundredKills() throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, KeptMount.ANY_DEATHS)) {
      killUnderWriters(kept, 100, "", "");
    }
  }

  @Tag("full")
  @Test
  void writersNoticeNoKillWithoutWriteBehind() throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, "", "write-behind=false")) {
      killUnderWriters(kept, 3, "", "");
    }
  }

  @Tag("full")
  @Test
  void writersNoticeNoKillWithALargeBuffer() throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, "", "write-buffer=5GiB")) {
      killUnderWriters(kept, 3, "", "");
    }
  }

  @Tag("full")
  @Test
  void writersNoticeNoKillDuringAnOutage() throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, "")) {
      killUnderWriters(kept, 3, "", "$server_pids");
    }
  }

  @Tag("full")
  @Test
  void anOrdinaryUserUnderAQuotaNoticesNoKill() throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, "")) {
      kept.run(
          """
          chmod 755 $D %s
          install -d -o 65534 $M/${D##*/}
          distfs set $M/${D##*/} quota=400MiB
          """
              .formatted(shared));
      killUnderWriters(kept, 3, "--user 65534", "");
    }
  }

  private void killUnderWriters(KeptMount kept, int kills, String options, String pausedServers) {
    kept.run(
        Duration.ofMinutes(4 + kills / 4),
        """
        python3 $tools/busy_writers.py %s %d $D/mount.pid $M/${D##*/} %s/${D##*/} %s
        distfs verify --servers $servers
        fails '' grep -e ' ERROR ' $D/mount.log
        """
            .formatted(options, kills, other.point(), pausedServers));
  }

  @Test
  void callsInFlightTakeEffectOnce() throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, "", "write-behind=false")) {
      kept.run(resentCalls());
    }
  }

  private static String resentCalls() {
    return "python3 $tools/resent_calls.py $D/mount.pid $M %s $server_pids"
        .formatted(other.point());
  }

  @Tag("full")
  @Test
  void aHundredKillsLoseNothingInSilenceOnAnOlderKernel() throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, WITHOUT_RESEND)) {
      kept.replaceUnderLoad("kill-without-resend", 100, other);
    }
  }

  @Tag("full")
  @Test
  void theLossesOfAKilledOlderDaemonOutliveASecondKill() throws IOException {
    loseWrites("$old --upgrade $M", "$new $new succeeds");
  }

  @Tag("full")
  @Test
  void anOlderSuccessorReportsWhatItCannotSend() throws IOException {
    loseWrites("", "$old $old fails");
  }

  @Tag("full")
  @Test
  void whatAnOlderSuccessorHasReadIsNotExecutedAgain() throws IOException {
    loseWrites("", "$old $new fails");
  }

  /** The keeper starts whatever {@code $D/launcher} points to, as after an installation. */
  private void loseWrites(String preparation, String successors) throws IOException {
    Path link =
        Files.createSymbolicLink(folder.resolve("launcher"), Path.of(Checkout.bin("distfs-mount")));
    try (KeptMount kept = KeptMount.of(cluster, folder, "-Ddistfs.launcher=" + link)) {
      kept.run(
          """
          old=%s new=$(type -p distfs-mount)
          %s
          python3 $tools/lost_writes.py $D/mount.pid $M $server_pids $D/launcher %s
          kill $(<$D/mount.pid)
          await test ! -e $D/mount.pid
          """
              .formatted(ReleasedBuild.V0_4_0.bin("distfs-mount"), preparation, successors));
      assertThat(kept.mount().errors()).anyMatch(line -> line.contains("not saved: inode"));
    }
  }

  @Test
  void recoveryUsesTheSettingsOfTheLastUpgradeAndIgnoresLaterEdits() throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, "")) {
      kept.run(
          """
          echo text >$M/edited
          exec 7<$M/edited
          sizes() { grep -o 'sized for.*' $D/mount.log | tail -n 1; }
          first=$(sizes)
          printf 'memory: 1200MiB\\nblock-cache: 3GiB\\n' >$D/mount.yaml
          distfs-mount --upgrade $M
          upgraded=$(sizes)
          [[ $upgraded != "$first" ]]
          printf 'access-time: noatime\\nbogus: 1\\n' >$D/mount.yaml
          crash
          [[ $(sizes) == "$upgraded" ]]
          [[ $(cat <&7) == text ]]
          """);
    }
  }

  @Test
  void aForegroundMountOutlivesItsDaemonAndReturnsToItsSupervisor() throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, "")) {
      kept.run(
          """
          supervise() {
            distfs-mount $M -f --take-over --servers $servers -o suid,dev --pid-file $D/mount.pid &>>$D/mount.log 7>&- &
            daemon=$!
            await grep -qx $daemon $D/mount.pid
          }
          supervise
          exec 7>$M/supervised
          echo 1 >&7
          sync $M/supervised
          kill -KILL $daemon
          wait $daemon || (($? == 137))
          supervise # at once: the keeper's successor does not serve yet
          grep 'recovering its mount' $D/mount.log
          echo 2 >&7
          exec 7>&-
          kill $daemon
          wait $daemon
          fails '' findmnt $M
          [[ $(xargs <%s) == '1 2' ]]
          """
              .formatted(other.path("supervised")));
    }
  }

  @Tag("full")
  @Test
  void theFifthDeathInAMinuteEndsTheMount() throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, "-Ddistfs.deathWindowSeconds=600")) {
      kept.run(
          """
          keeper=$(pgrep -P $(<$D/mount.pid))
          kill -KILL $keeper
          has_new_keeper() { pgrep -P $(<$D/mount.pid) -f ^distfs-keeper | grep -qvx $keeper; }
          await has_new_keeper
          for _ in 1 2 3 4; do crash; done
          kill -KILL $(<$D/mount.pid)
          await fails 'not connected' stat -f $M
          grep 'died 5 times' $D/mount.log
          """);
    }
  }

  @Tag("full")
  @Test
  void aResentAppendThatIsExecutedIsNoticed() throws IOException {
    Path classes = Files.createDirectory(folder.resolve("classes"));
    SourceEdit.compile(RecoveryBug.A_RESENT_APPEND_IS_EXECUTED.edits(), classes);
    try (KeptMount kept = KeptMount.of(cluster, folder, "", "write-behind=false")) {
      kept.run(
          """
          mkdir -p $D/bug/target
          cp -r %s $D/bug
          cp -rL %s $D/bug/target
          %s/bin/jar uf $D/bug/target/distfs/lib/distfs-fuse-mount-*.jar -C $D/classes io
          $D/bug/bin/distfs-mount --upgrade $M
          fails 'a++' %s
          """
              .formatted(
                  Checkout.file("bin"),
                  Checkout.file("target/distfs"),
                  System.getProperty("java.home"),
                  resentCalls()));
    }
  }

  @Tag("full")
  @Test
  void aSuccessorFreesADaemonThatIsStuckInTheKernel() throws IOException {
    try (KeptMount kept = KeptMount.of(cluster, folder, "")) {
      kept.run(
          """
          head -c 10M /dev/zero | dd of=%s conv=fsync iflag=fullblock bs=1M
          kill_stuck_daemon $M/paged
          """
              .formatted(other.path("paged")));
    }
  }
}
