package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Ports;
import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code ./quickstart} in a checkout of its own, in a folder with blanks: what it refuses before it
 * installs, downloads or builds anything, and what it takes back.
 */
class QuickstartChecksIT {
  // Never cleaned up through a mount that did not go away.
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private Path checkout = Path.of("");
  private Path mountPoint = Path.of("");
  private int port;

  @BeforeEach
  void copyWhatIsNotBuilt() throws IOException {
    checkout = Files.createDirectory(folder.resolve("a new clone"));
    mountPoint = folder.resolve("mount point");
    port = Ports.row(4);
    for (String name : List.of("quickstart", "bin", "scripts", "pom.xml", "shared/pom.xml")) {
      Path copy = checkout.resolve(name);
      Files.createDirectories(copy.getParent());
      Shell.ok(List.of("cp", "-a", Checkout.file(name).toString(), copy.toString()));
    }
    Files.createDirectories(checkout.resolve("shared/src/main"));
  }

  @Test
  void aMountPointInUseIsRefusedBeforeTheBuild() throws IOException {
    Files.createDirectory(mountPoint);
    Files.writeString(mountPoint.resolve("precious"), "");
    refuses("is not empty");
  }

  @Test
  void aFileIsNoMountPoint() throws IOException {
    Files.writeString(mountPoint, "");
    refuses("is not a directory");
  }

  @Test
  void aTakenPortIsRefusedBeforeTheBuild() throws IOException {
    try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      refuses("port " + port + " on 127.0.0.1 is in use");
    }
  }

  @Test
  void aSmallDiskIsRefusedBeforeTheBuild() throws IOException {
    Path disk = Files.createDirectory(folder.resolve("disk"));
    Shell.ok(List.of("mount", "-t", "tmpfs", "-o", "size=20m", "none", disk.toString()));
    try {
      Shell.Output ended = quickstart("--data", disk.resolve("data").toString());
      assertThat(ended.text()).contains(disk + " has 20 MiB free, and 300 MiB are needed");
      assertThat(ended.status()).isEqualTo(1);
    } finally {
      Shell.ok(List.of("umount", disk.toString()));
    }
  }

  @Test
  void withoutTheRightToMountItIsRefusedBeforeTheBuild() {
    Shell.Output ended =
        run(
            List.of("setpriv", "--bounding-set", "-sys_admin", "--inh-caps", "-sys_admin"),
            mountPoint.toString());
    assertThat(ended.text()).contains("--cap-add SYS_ADMIN");
    assertThat(ended.status()).isEqualTo(1);
  }

  @Test
  void uninstallTakesBackAllButTheData() throws IOException {
    // Older than what was built from it.
    Shell.ok(List.of("find", checkout.toString(), "-exec", "touch", "-d", "2000-01-01", "{}", "+"));
    Path target = Files.createDirectory(checkout.resolve("target"));
    Files.createSymbolicLink(target.resolve("distfs"), Checkout.file("target/distfs"));
    Path data = folder.resolve("my data");
    Shell.Output started =
        quickstart("--data", data.toString(), "--port", "" + port, mountPoint.toString());
    assertThat(started.status()).as(started.text()).isZero();
    Files.writeString(mountPoint.resolve("kept"), "content");

    Shell.Output ended = quickstart("--uninstall");

    assertThat(ended.status()).as(ended.text()).isZero();
    assertThat(ended.text()).contains("Its data stays").contains("'" + data + "'");
    assertThat(mountPoint).isEmptyDirectory();
    assertThat(target).doesNotExist();
    assertThat(Checkout.file("target/distfs/lib")).isNotEmptyDirectory();
    assertThat(data.resolve("embedded")).isNotEmptyDirectory();
    assertThat(quickstart("--uninstall", "--wipe").status()).isZero();
    assertThat(data).doesNotExist();
    assertThat(folder.resolve("state")).doesNotExist();
  }

  /** Removed by hand, or on a disk that is not mounted: nobody can tell which. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void uninstallDoesNotSayThatDataStaysWhichIsNotThere(boolean startedLast) throws IOException {
    Path gone = checkout.resolve("data");
    Path data = Files.createDirectory(folder.resolve("my data"));
    Files.writeString(
        data.resolve("quickstart.state"),
        "mode=embedded\nport=%d\nmount_point=%s\n".formatted(port, mountPoint));
    Path instances = Files.createDirectory(folder.resolve("state")).resolve("quickstart.last");
    Files.writeString(instances, (startedLast ? data + "\n" + gone : gone + "\n" + data) + "\n");

    Shell.Output ended = quickstart("--uninstall", "--wipe");

    assertThat(ended.status()).as(ended.text()).isZero();
    assertThat(ended.text()).doesNotContain("data stays").contains("No data is in " + gone);
    assertThat(data).doesNotExist();
    assertThat(instances).hasContent(gone.toString());
  }

  private void refuses(String reason) {
    Shell.Output ended = quickstart("--port", "" + port, mountPoint.toString());
    assertThat(ended.text()).contains(reason);
    assertThat(ended.status()).isEqualTo(1);
    assertThat(checkout.resolve("target")).doesNotExist();
    assertThat(folder.resolve("state")).doesNotExist();
  }

  private Shell.Output quickstart(String... arguments) {
    return run(List.of(), arguments);
  }

  private Shell.Output run(List<String> prefix, String... arguments) {
    List<String> command =
        new ArrayList<>(List.of("env", "DISTFS_STATE_HOME=" + folder.resolve("state")));
    command.addAll(prefix);
    command.add(checkout.resolve("quickstart").toString());
    command.addAll(List.of(arguments));
    return Shell.run(Shell.LIMIT, command);
  }
}
