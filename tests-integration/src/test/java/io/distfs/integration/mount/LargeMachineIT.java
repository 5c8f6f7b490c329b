package io.distfs.integration.mount;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestMount;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server and a mount with the sizes of 32 cores. */
final class LargeMachineIT {
  @Test
  void parallelWritersAndReadersGetTheirData(@TempDir Path folder) throws IOException {
    try (TestMount mount =
        TestMount.embeddedInJvm(
            folder,
            "-XX:ActiveProcessorCount=32",
            "-o",
            "memory=16GiB,block-cache=1GiB,local-reads=false")) {
      Shell.bash(
          """
          set -e; cd '%s'
          head -c 9M /dev/urandom >source
          seq 8 | xargs -P 8 -I N cp source mnt/N
          sync mnt/*
          ls mnt | xargs -P 8 -I N cmp source mnt/N
          """
              .formatted(folder));

      assertThat(
              Shell.bash(
                  "cat /proc/%d/task/*/comm | grep -c ^distfs-read- || true"
                      .formatted(mount.pid())))
          .containsPattern("(?m)^32$");
      assertThat(mount.log())
          .anyMatch(
              line ->
                  line.contains(
                      "32 cores and 16.0 GiB of memory: heap 4.3 GiB, direct memory 3.1 GiB"));
      assertThat(mount.errors()).isEmpty();
    }
  }
}
