package io.distfs.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.AdminSession;
import io.distfs.client.admin.InspectClient;
import io.distfs.client.admin.SnapshotClient;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.ReleasedBuild;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.SessionInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots, quotas and the trash with lost servers, a paused mount and an older mount. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DataServiceFaultsIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(500);
  private static final String OVER_QUOTA = "Disk quota exceeded";

  private Path folder;
  private TestCluster cluster;
  private TestMount one;
  private TestMount other;

  @BeforeAll
  void start(@TempDir Path shared) {
    folder = shared;
    cluster = TestCluster.admittingReleasedMounts(folder, 3);
    one = TestMount.of(cluster, folder.resolve("one"));
    other = TestMount.of(cluster, folder.resolve("other"));
    sh("distfs set $one trash=7d; head -c 4M /dev/urandom >noise");
  }

  @AfterEach
  void noSessionWasLost() throws IOException {
    sh("kill -CONT $daemon");
    for (ServerProcess server : cluster.servers()) {
      if (server.isStarted()) {
        server.startAgainIfEnded();
      } else {
        server.start();
      }
    }
    for (TestMount mount : List.of(one, other)) {
      assertThat(mount.log()).noneMatch(line -> line.contains("is lost"));
    }
  }

  @AfterAll
  void stop() {
    try (TestCluster _ = cluster;
        TestMount _ = one;
        TestMount _ = other) {
      ClusterCheck.assertClean(cluster);
    }
  }

  /** Runs in a local directory; $daemon is the process of the mount $other. */
  private String sh(String script) {
    return Shell.bash(
        "cd '%s'; export LC_ALL=C PATH='%s':$PATH; one='%s' other='%s' daemon=%d%n%s"
            .formatted(
                folder, Checkout.file("bin"), one.point(), other.point(), other.pid(), script));
  }

  private void eventually(String script) {
    await().atMost(LIMIT).pollInterval(POLL).untilAsserted(() -> sh(script));
  }

  /** The leader, once the cluster can do without it. */
  private ServerProcess dispensableLeader() {
    awaitHealthy();
    return cluster.leader();
  }

  private void awaitHealthy() {
    sh("distfs status --wait --servers " + cluster.addresses());
  }

  @Test
  void barrierStartsAgainUnderTheNextLeader() throws Exception {
    ServerProcess leader = dispensableLeader();
    String inode = sh("mkdir -p $one/barrier/sub; sync $one; stat -c %i $one/barrier");
    InodeId directory = new InodeId(Long.parseLong(inode.strip()));
    try (AdminSession session = new AdminSession(HostPort.parseAll(cluster.addresses()), "test")) {
      sh("for i in {1..20}; do echo $i >$other/barrier/sub/$i; done; kill -STOP $daemon");
      CompletableFuture<SnapshotClient.Taken> taken =
          CompletableFuture.supplyAsync(
              () -> new SnapshotClient(session).take(directory, FileName.of("s"), _ -> {}),
              Thread.ofPlatform().daemon()::start);
      await().during(Duration.ofSeconds(1)).until(() -> !taken.isDone());
      leader.kill();
      cluster.awaitLeader();
      await().during(Duration.ofSeconds(1)).until(() -> !taken.isDone());
      sh("kill -CONT $daemon");
      assertThat(taken.get(LIMIT.toSeconds(), TimeUnit.SECONDS).unflushed()).isEmpty();
    }
    sh("cat $one/barrier/.snapshots/s/sub/{1..20} | diff - <(seq 20)");
  }

  @Test
  void tightQuotaIsExactWhenTheLeaderDiesDuringTheWrites() {
    String output =
        sh(
            """
        mkdir $other/tight; : >$other/tight/file
        distfs set $one/tight quota=2MiB
        { head -c 1M noise; kill -KILL %d; tail -c 3M noise; } |
          dd of=$other/tight/file bs=64K iflag=fullblock || true
        cmp $one/tight/file <(head -c 2M noise)
        """
                .formatted(dispensableLeader().pid()));
    assertThat(output).containsOnlyOnce(OVER_QUOTA);
  }

  @Test
  void removalsReachTheTrashOnceWhenTheLeaderDies() {
    sh(
        """
        mkdir -p tree/{a,b,c}; cp noise tree/a
        for name in tree/{a,b,c}/{1..200}; do echo $name >$name; done
        cp -r tree $other/removed; sync $other
        exec 3<$other/removed/a/noise
        rm -r $other/removed/a
        until [ -d $one/.trash/*/removed/a ]; do sleep 0.1; done
        rm -r $other/removed/b; kill -KILL %d; rm -r $other/removed
        cmp noise - <&3
        """
            .formatted(dispensableLeader().pid()));
    // The directory holds what the last command removed. The earlier removals lie beside it.
    sh("mkdir last; mv tree/c last");
    eventually(
        """
        diff -r last $one/.trash/*/removed
        diff -r tree $one/.trash/*/removed.~1~
        versions=($one/.trash/*/removed*); [ ${#versions[@]} = 2 ]
        """);
  }

  @Test
  void trashGetsContentThatWasUnsentAtTheRemoval() {
    sh(
        """
        mkdir $other/unsent; cd $other/unsent
        cp ~-/noise closed; rm closed
        perl -e 'open F, ">open"; syswrite F, $_ while read STDIN, $_, 65536; unlink "open"' <~-/noise
        """);
    eventually("for name in closed open; do cmp noise $one/.trash/*/unsent/$name; done");
  }

  @Test
  void staleMountHoldsNothingUpAndLosesNothing() {
    ServerProcess leader = dispensableLeader();
    sh(
        """
        mkdir -p $one/stale/{awake,asleep}; echo text >$one/stale/awake/gone; sync $one
        for i in {1..20}; do echo $i >$other/stale/asleep/$i; done
        rm $other/stale/asleep/20; echo 21 >$other/stale/asleep/21; kill -STOP $daemon
        """);
    try (AdminClient admin = new AdminClient(HostPort.parseAll(cluster.addresses()))) {
      await()
          .atMost(LIMIT)
          .pollInterval(POLL)
          .ignoreException(FsException.class)
          .until(
              () ->
                  new InspectClient(admin)
                      .inspector().mounts().stream()
                          .anyMatch(mount -> mount.state() == SessionInfo.State.STALE));
    }
    leader.kill();
    assertThat(sh("distfs snapshot create $one/stale s || echo status $?"))
        .contains(other.point().toString(), "status 1");
    assertThat(sh("distfs set $one/stale quota-files=1")).contains(other.point().toString());
    sh("rm $one/stale/awake/gone");
    eventually("cmp $one/.trash/*/stale/awake/gone $one/stale/.snapshots/s/awake/gone");

    sh("kill -CONT $daemon; sync $other/stale/asleep");
    eventually("distfs du $one/stale"); // the barrier: the mount has released its leases
    assertThat(sh("! touch $other/stale/asleep/more")).contains(OVER_QUOTA);
    eventually(
        """
        cat $one/stale/asleep/{1..19} $one/.trash/*/stale/asleep/20 $one/stale/asleep/21 |
          diff - <(seq 21)
        """);
  }

  @Test
  void trashCountsForItsUserAndNotForItsFormerDirectory() {
    sh(
        """
        mkdir $one/both; cp noise $one/both/a; chown 54321 $one/both/a
        distfs set $one/both quota=4MiB
        distfs quota set $one --user 54321 quota=5MiB
        rm $other/both/a
        """);
    eventually("cmp noise $one/.trash/*/both/a");
    sh("cp noise $one/both/b");
    assertThat(sh("! chown 54321 $one/both/b")).contains(OVER_QUOTA);
    assertThat(sh("! mv $one/.trash/*/both/a $one/both")).contains(OVER_QUOTA);
    sh("cmp noise $one/.trash/*/both/a; rm $one/.trash/*/both/a; chown 54321 $one/both/b");
  }

  @Test
  void encodedBlocksThatOnlyASnapshotHoldsOutliveEveryDisk() {
    sh(
        """
        mkdir $one/packed; distfs set $one/packed compression=zstd dedup=on trash=off
        seq 500000 | tee $one/packed/a >$one/packed/b
        distfs snapshot create $one/packed s; rm $one/packed/{a,b}; sync $one
        """);
    eventually("cd $one; distfs stat --json | grep 'dedupSavedBytes. : [1-9]'");
    for (ServerProcess server : cluster.servers()) {
      awaitHealthy();
      server.kill();
      sh(
          """
          cp '%1$s/cluster.json' .; rm -r '%1$s'
          distfs-server format --config '%2$s' --cluster cluster.json --id %3$d
          """
              .formatted(server.data(), server.config(), cluster.servers().indexOf(server) + 1));
      server.start();
      awaitReplacement(server);
    }
    sh("for name in a b; do seq 500000 | cmp - $other/packed/.snapshots/s/$name; done");
  }

  /** Until then, status may still count the dead server as alive. */
  private void awaitReplacement(ServerProcess server) {
    eventually("grep 'is replaced by this one' '%s'".formatted(server.log()));
  }

  @Test
  void releasedMountObeysQuotasAndFillsTheTrash() {
    sh(
        "mkdir old; '%s' old --servers %s --log-file $PWD/old.log"
            .formatted(ReleasedBuild.V0_4_0.bin("distfs-mount"), cluster.addresses()));
    try {
      sh("mkdir old/mixed; : >old/mixed/a; distfs set $one/mixed quota=1MiB quota-files=1");
      String acknowledged =
          sh(
              """
    perl -e 'open F, ">old/mixed/a"; $n++ while read(STDIN, $_, 1 << 17) and syswrite F, $_;
      print "$n writes, then $!"' <noise
    """);
      assertThat(acknowledged).startsWith("8 writes, then Disk quota exceeded");
      assertThat(sh("! mkdir old/mixed/b")).contains("Disk quota exceeded");
      sh("cmp $one/mixed/a <(head -c 1M noise); rm old/mixed/a");
      eventually("mv old/.trash/*/mixed/a old/mixed");
      sh("cmp old/mixed/a <(head -c 1M noise)");
    } finally {
      sh("umount old");
    }
  }
}
