package io.distfs.integration.qemu;

import static java.util.stream.Collectors.joining;

import io.distfs.integration.fsx.FsxMain;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.KeptLogs;
import io.distfs.integration.harness.OwnMachine;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import io.distfs.shared.cluster.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * What must hold on every kernel. The scenarios share one guest with two mounts, {@code /scratch/a}
 * and {@code /scratch/b}, because starting those takes longer than any of them. The first has the
 * default mode, and the second writes behind.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class KernelScenarios {
  private static final int FSX_SECONDS = 45;
  private static final int RESULT_COUNT = 30;

  private final Path directory;
  @AutoClose private final TestCluster cluster;
  @AutoClose private final VirtualMachine guest;
  private String fsxDirectory = "";

  KernelScenarios(String kernelName, Path directory) throws IOException {
    Path kernel = VirtualMachine.kernel(kernelName);
    this.directory = directory;
    cluster = TestCluster.start(directory, 1);
    guest = new VirtualMachine(kernel, directory, HostPort.parse(cluster.addresses()));
  }

  @BeforeAll
  void mountTwice() throws IOException {
    try (TestMount onHost = TestMount.of(cluster, directory.resolve("host"))) {
      fsxDirectory = FsxMain.makeDirectoryWithQuota(onHost);
    }
    Files.createDirectory(guest.shared("results"));
    Random random = new Random(1);
    for (int i = 0; i < RESULT_COUNT; i++) {
      byte[] content = new byte[i == 0 ? 1 << 20 : 3000];
      random.nextBytes(content);
      Files.write(guest.shared("results/" + i), content);
    }
    Stream.of("a.log", "b.log", "job.log").map(guest::shared).forEach(KeptLogs::watch);
    System.out.print(
        guest.bash(
            """
            uname -a
            cat >/scratch/start <<'EOF'
            export JAVA_HOME='%s' DISTFS_JAVA_OPTS='-XX:TieredStopAtLevel=1 -XX:-BytecodeVerificationRemote'
            '%s' /scratch/$1 --servers %s --wait 5m -o "local-reads=false,${2-}" \\
              --pid-file /scratch/$1.pid --log-file /share/$1.log
            EOF
            bash /scratch/start a & first=$!
            bash /scratch/start b write-behind=true
            wait $first
            # An emulated JVM takes seconds to load the classes of its first upload. Beside a busy
            # second mount, that can outlast the limit of a new connection.
            for m in a b; do dd if=/dev/urandom of=/scratch/$m/first.$m bs=200K count=1 conv=fsync status=none; done
            grep 'write-behind is' /share/[ab].log
            findmnt -t fuse.distfs,fuseblk.distfs -o TARGET,FSTYPE
            """
                .formatted(
                    System.getProperty("java.home"),
                    Checkout.bin("distfs-mount"),
                    cluster.addresses())));
  }

  @Test
  void writeOnlyAppendsOfTwoMountsAreWhole() throws IOException {
    python("whole_appends.py");
  }

  @Test
  void writeBackOfTheLastPageKeepsAnAppend() throws IOException {
    python("append_beside_mapping.py");
  }

  @Test
  void aProgramThatIsStuckInExecHoldsUpNoWriter() throws IOException {
    python("stuck_exec.py");
  }

  @Test
  void dentriesStayCachedButNeverOutlastTheirRemoval() throws IOException {
    python("cached_dentries.py");
  }

  @Test
  void sqliteInWalModeIsUsedByOneMountAtATime() throws IOException {
    python("wal_turns.py");
  }

  @Test
  void fsxAgreesWithALocalFile() throws IOException {
    String java =
        OwnMachine.java(FsxMain.class).stream().map(word -> "'" + word + "'").collect(joining(" "));
    System.out.print(
        guest.bash("%s %d /scratch /scratch/{a,b}/%s".formatted(java, FSX_SECONDS, fsxDirectory)));
  }

  /** No process outside holds the job's mount namespace, so one of the mount's own unmounts it. */
  @Test
  void aContainerJobEndsAndKeepsItsResults() throws IOException {
    guest.bash(
        """
        unshare --pid --fork unshare --mount-proc bash -ec '
          bash /scratch/start job blkdev
          cp -r /share/results /scratch/job/job'
        sync
        """);
    assertHasResults("job");
  }

  @Test
  void closedFilesAreWholeAfterTheDaemonIsKilled() throws IOException {
    guest.bash(
        """
        daemon=$(</scratch/b.pid)
        cp -r /share/results /scratch/b/killed
        kill -KILL $daemon
        until [[ -s /scratch/b.pid && $(</scratch/b.pid) != "$daemon" ]]; do sleep 1; done
        sync /scratch/b
        """);
    assertHasResults("killed");
  }

  /** The daemon is stopped at once, because the host cuts the power only a moment later. */
  @Test
  @Order(Integer.MAX_VALUE)
  void filesSurviveAPowerCutAfterSync() throws IOException {
    guest.bash(
        """
        daemon=$(</scratch/a.pid)
        cp -r /share/results /scratch/a/synced
        sync
        kill -STOP $daemon
        """);
    guest.close();
    assertHasResults("synced");
  }

  private void assertHasResults(String name) {
    try (TestMount onHost = TestMount.of(cluster, directory.resolve("host"))) {
      Shell.bash("diff -r '%s' '%s'".formatted(guest.shared("results"), onHost.path(name)));
    }
  }

  private void python(String script) throws IOException {
    Path file = Checkout.file("tests-integration/src/test/resources/tools").resolve(script);
    System.out.print(guest.bash("python3 '%s' /scratch/a /scratch/b".formatted(file)));
  }
}
