package io.distfs.integration.qemu;

import static java.util.stream.Collectors.joining;

import io.distfs.integration.fsx.FsxMain;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.KeptLogs;
import io.distfs.integration.harness.OwnMachine;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import io.distfs.shared.cluster.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * What must hold on every kernel. The scenarios share one guest with two mounts, {@code /scratch/a}
 * and {@code /scratch/b}, because starting those takes longer than any of them.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class KernelScenarios {
  private static final int FSX_SECONDS = 45;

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
    // This mount also leaves the class archive, with which those of the guest start sooner.
    try (TestMount onHost = TestMount.of(cluster, directory.resolve("host"))) {
      fsxDirectory = FsxMain.makeDirectoryWithQuota(onHost);
    }
    KeptLogs.watch(guest.shared("a.log"));
    KeptLogs.watch(guest.shared("b.log"));
    System.out.print(
        guest.bash(
            """
            uname -a
            export JAVA_HOME='%s' DISTFS_JAVA_OPTS='-XX:TieredStopAtLevel=1 -XX:-BytecodeVerificationRemote'
            start() {
              mkdir /scratch/$1
              '%s' /scratch/$1 --servers %s --wait 5m -o local-reads=false \\
                --pid-file /scratch/$1.pid --log-file /share/$1.log
            }
            start a & first=$!
            start b
            wait $first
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

  private void python(String script) throws IOException {
    Path file = Checkout.file("tests-integration/src/test/resources/tools").resolve(script);
    System.out.print(guest.bash("python3 '%s' /scratch/a /scratch/b".formatted(file)));
  }
}
