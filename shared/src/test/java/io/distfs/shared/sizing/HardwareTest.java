package io.distfs.shared.sizing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HardwareTest {
  @Test
  void partitionIsOfTheKindOfItsDisk(@TempDir Path sysfs) throws IOException {
    Path disk = sysfs.resolve("devices/nvme0n1");
    Path flag = Files.createDirectories(disk.resolve("queue")).resolve("rotational");
    Files.createFile(Files.createDirectories(disk.resolve("p1")).resolve("partition"));
    Path numbers = Files.createDirectories(sysfs.resolve("dev/block"));
    Files.createSymbolicLink(numbers.resolve("259:0"), disk);
    Files.createSymbolicLink(numbers.resolve("259:257"), disk.resolve("p1"));

    for (long device : new long[] {0x10300, 0x110301}) {
      Files.writeString(flag, "0\n");
      assertThat(Hardware.kindOf(device, sysfs)).isEqualTo(DiskKind.SOLID_STATE);
      Files.writeString(flag, "1\n");
      assertThat(Hardware.kindOf(device, sysfs)).isEqualTo(DiskKind.ROTATIONAL);
    }
  }

  @Test
  void missingDeviceOrPathIsUnknown(@TempDir Path empty) {
    assertThat(Hardware.diskOf(empty, empty)).isEqualTo(DiskKind.UNKNOWN);
    assertThat(Hardware.diskOf(empty.resolve("absent"))).isEqualTo(DiskKind.UNKNOWN);
  }
}
