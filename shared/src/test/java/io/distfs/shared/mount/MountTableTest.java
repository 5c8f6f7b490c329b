package io.distfs.shared.mount;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.mount.MountTable.Mounted;
import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lines as the kernel writes them. */
class MountTableTest {
  private static final List<String> LINES =
      List.of(
          "25 30 0:23 / /sys rw,relatime - sysfs sysfs rw",
          "90 30 0:51 / /mnt/a\\040b rw,relatime shared:40 - fuse.distfs one rw,user_id=0",
          "91 30 0:52 / /mnt/a\\040b rw,relatime shared:41 - fuse.distfs two rw,user_id=0");

  @Test
  void theDeviceOfAPathIsThatOfItsLastMount() {
    assertThat(MountTable.parse(LINES).on(Path.of("/mnt/a b")).map(Mounted::device))
        .contains("0:52");
    assertThat(MountTable.parse(LINES).on(Path.of("/sys")).map(Mounted::device)).contains("0:23");
    assertThat(MountTable.parse(LINES).on(Path.of("/mnt")).map(Mounted::device)).isEmpty();
  }

  @Test
  void aMountIsReadOnlyIfItOrItsFilesystemIs() {
    MountTable table =
        MountTable.parse(
            List.of(
                "1 0 0:1 / /a ro,nosuid - fuse.distfs one rw,user_id=7",
                "2 0 0:2 / /b rw,nodev - ext4 /dev/sda ro",
                "3 0 0:3 / /c rw - tmpfs  rw,size=4k"));
    assertThat(table.all())
        .extracting(mounted -> String.join(",", mounted.options()))
        .containsExactly("ro,nosuid,user_id=7", "ro,nodev", "rw,size=4k");
    assertThat(table.all()).extracting(Mounted::owner).containsExactly(7, 0, 0);
  }

  @Test
  void anyNameOfAMountPointOrSourceIsRead(@TempDir Path process) throws IOException {
    Files.writeString(process.resolve("mountinfo"), "2 1 0:5 / /a\r\\040-\\040é rw - tmpfs - rw\n");
    MountTable table = MountTable.parse(new ProcessFiles(process).mountInfo());
    assertThat(table.on(Path.of("/a\r - é")).map(Mounted::source)).contains("-");
  }
}
