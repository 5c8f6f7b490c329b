package io.distfs.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Processes that stand still for longer than a session lasts, and go on. */
@Tag("full")
final class StandstillIT {
  private static final int SECONDS = 40;

  /** Has processes stand still while a file that is removed, and one that is locked, are open. */
  private static final String USE =
      """
      import fcntl, os, signal, sys, time
      os.chdir(sys.argv[1])
      processes = [int(number) for number in sys.argv[2:]]
      removed, locked = open('removed', 'w+'), open('locked', 'w+')
      removed.write('kept'); removed.flush(); os.fsync(removed.fileno()); os.remove('removed')
      fcntl.flock(locked, fcntl.LOCK_EX)
      locked.write('written'); locked.flush()
      for process in processes: os.kill(process, signal.SIGSTOP)
      time.sleep(%d)
      for process in processes: os.kill(process, signal.SIGCONT)
      os.listdir('.')
      time.sleep(5)
      removed.seek(0)
      print(removed.read())
      try:
          os.fsync(locked.fileno())
          locked.seek(0)
          print(locked.read())
      except OSError as e:
          print(os.strerror(e.errno))
      """
          .formatted(SECONDS);

  @TempDir private Path folder;

  private static String use(TestMount mount, Object... processes) {
    StringBuilder numbers = new StringBuilder();
    for (Object process : processes) {
      numbers.append(' ').append(process);
    }
    return Shell.bash(
        "cat > '%1$s/../use.py' <<'END'\n%2$sEND\npython3 '%1$s/../use.py' '%1$s'%3$s"
            .formatted(mount.point(), USE, numbers));
  }

  @Test
  void nothingIsLostWhereTheOnlyServerStoodStill() {
    try (TestCluster cluster = TestCluster.start(folder, 1);
        TestMount mount = TestMount.of(cluster, folder)) {
      assertThat(use(mount, cluster.servers().getFirst().pid())).isEqualTo("kept\nwritten\n");
    }
  }

  /** As on a laptop that sleeps, or a virtual machine that is moved. */
  @Test
  void nothingIsLostWhereTheMountStoodStillTogetherWithItsServers() {
    try (TestCluster cluster = TestCluster.start(folder, 1);
        TestMount mount = TestMount.of(cluster, folder)) {
      assertThat(use(mount, mount.pid(), cluster.servers().getFirst().pid()))
          .isEqualTo("kept\nwritten\n");
    }
  }

  @Test
  void nothingIsLostOnAnEmbeddedMountThatStoodStill() {
    try (TestMount mount = TestMount.embedded(folder)) {
      assertThat(use(mount, mount.pid())).isEqualTo("kept\nwritten\n");
    }
  }
}
