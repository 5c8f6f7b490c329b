package io.distfs.server.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.mount.MountTable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A disk is a filesystem that may be mounted late, or not at all. */
final class DiskMountsTest {
  private static final byte[] FSTAB =
      """
      # f\u00fcr Bl\u00f6cke
      /dev/sde /mnt/gr\u00fcn xfs nofail
      #/dev/sdz /mnt ext4 defaults

      UUID=1 / ext4 defaults 0 1
      /dev/sda2 none swap sw
        /dev/sdb\t/mnt/d1/\txfs\tnofail\r
      /dev/sdc /mnt/d2 xfs nofail
      /dev/sdf /mnt/a\\134b xfs nofail
      /dev/sdg /mnt/no\\escape xfs nofail
      /dev/sdd /mnt/my\\040disk xfs nofail
      """
          .getBytes(StandardCharsets.ISO_8859_1);
  private static final MountTable MOUNTED =
      MountTable.parse(List.of("2 1 8:32 / /mnt/d2 rw - xfs /dev/sdc rw"));

  @ParameterizedTest
  @CsvSource({
    "/mnt/d1, /mnt/d1",
    "/mnt/d1/distfs, /mnt/d1",
    "/mnt/my disk, /mnt/my disk",
    "/mnt/a\\b, /mnt/a\\b",
    "/mnt/d2,",
    "/mnt/d10,"
  })
  void diskBelowAnUnmountedEntryOfFstabIsFound(Path disk, Path unmounted) {
    assertThat(Fstab.unmounted(disk, FSTAB, MOUNTED).orElse(null)).isEqualTo(unmounted);
  }

  @Test
  void diskOnTheFilesystemOfTheMetadataIsPointedOut(@TempDir Path folder) throws IOException {
    Path bare = Files.createDirectory(folder.resolve("bare"));
    assertThat(new DiskSetup(folder.resolve("not/yet"), List.of(bare)).warnings())
        .singleElement()
        .asString()
        .contains(bare.toString(), "mounted");
    try (TestDisks disks = new TestDisks(folder.resolve("data"))) {
      disks.configure(bare);
      assertThat(disks.status(bare).orElseThrow().detail()).contains("data directory");
    }
  }

  @Test
  void serviceStartsAfterEveryMountThatMayHoldADisk() {
    assertThat(DropIn.text(List.of(Path.of("/mnt/d-1/blocks")), List.of(Path.of("/mnt/d-1"))))
        .endsWith(
            """
            [Unit]
            After=mnt.mount
            After=mnt-d\\x2d1.mount
            After=mnt-d\\x2d1-blocks.mount
            [Service]
            ReadWritePaths="-/mnt/d-1"
            """);
    assertThat(DropIn.mountUnit(Path.of("/.a.b/c 5%"))).isEqualTo("\\x2ea.b-c\\x205\\x25.mount");
  }

  /** A subdirectory would become a bind mount, which outlives an unmount on the host. */
  @Test
  void serviceMayWriteToTheMountPointOfADiskInASubdirectory(@TempDir Path folder)
      throws IOException {
    Path disk = Files.createTempDirectory(Path.of("/dev/shm"), "disk");
    try {
      assertThat(new DiskSetup(folder, List.of(disk)).dropIn())
          .endsWith("ReadWritePaths=\"-/dev/shm\"\n");
    } finally {
      Files.delete(disk);
    }
  }

  @Test
  void secondFailedProbeInARowCondemnsADiskUnlessItIsOnlyFull() {
    assertThat(verdicts("Input/output error", Integer.MAX_VALUE)).isNotEmpty();
    assertThat(verdicts("Input/output error", 1)).isEmpty();
    assertThat(verdicts("No space left on device", Integer.MAX_VALUE)).isEmpty();
  }

  @Test
  void passingErrorAfterAFaultCondemnsNoDisk() {
    WriteProbe probe = new WriteProbe();
    Iterator<String> errors = List.of("Input/output error", "Too many open files").iterator();
    WriteProbe.Write write =
        () -> {
          throw new IOException(errors.next());
        };
    while (errors.hasNext()) {
      assertThat(probe.tick(write)).isEmpty();
    }
  }

  private static List<String> verdicts(String error, int failures) {
    WriteProbe probe = new WriteProbe();
    int[] writes = {0};
    WriteProbe.Write write =
        () -> {
          if (writes[0]++ < failures) {
            throw new IOException(error);
          }
        };
    return LongStream.range(0, 3 * WriteProbe.PERIOD_TICKS)
        .mapToObj(_ -> probe.tick(write))
        .flatMap(Optional::stream)
        .toList();
  }
}
