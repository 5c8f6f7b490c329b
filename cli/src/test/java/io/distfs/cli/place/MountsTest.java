package io.distfs.cli.place;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.mount.MountTable;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MountsTest {
  private static final Mounts MOUNTS =
      Mounts.of(
          MountTable.parse(
              List.of(
                  "2 1 0:5 / / rw - ext4 /dev/vda rw",
                  "2 1 0:5 / /mnt/distfs rw - fuse.distfs 127.0.0.1:7400 rw,nosuid",
                  "2 1 0:5 / /mnt/distfs/with\\040space rw - fuse.distfs 127.0.0.1:7401,127.0.0.1:7402 rw,user_id=0",
                  "2 1 0:5 / /home/eve/\u00ff rw - fuse.distfs 127.0.0.1:9999 rw,user_id=1001")),
          1000);

  @Test
  void onlyDistfsMountsOfRootOrTheCallerCount() {
    assertThat(MOUNTS.all()).hasSize(2);
  }

  @Test
  void innermostMountHoldsAPath() {
    assertThat(MOUNTS.holding(Path.of("/mnt/distfs/with space/x")).orElseThrow().source())
        .isEqualTo("127.0.0.1:7401,127.0.0.1:7402");
    assertThat(MOUNTS.holding(Path.of("/mnt/distfs/x")).orElseThrow().source())
        .isEqualTo("127.0.0.1:7400");
  }

  @Test
  void pathElsewhereIsHeldByNone() {
    assertThat(MOUNTS.holding(Path.of("/home/x"))).isEmpty();
    assertThat(MOUNTS.holding(Path.of("/mnt/distfs-old"))).isEmpty();
  }
}
