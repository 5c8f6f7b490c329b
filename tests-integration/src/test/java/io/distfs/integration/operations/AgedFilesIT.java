package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.benchmark.aged.AgedDirectory;
import io.distfs.benchmark.aged.AgedServer;
import io.distfs.benchmark.apply.AgedFiles;
import io.distfs.integration.harness.Ports;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.message.VerifyReport;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The state on which {@code benchmarks/sizing-bench tasks} measures. */
final class AgedFilesIT {
  private static final int FILES = 4000;
  private static final int BLOCKS = 5000;

  @Test
  void serverStartsOnAGeneratedStateAndFindsItSound(@TempDir Path directory)
      throws IOException, InterruptedException {
    HostPort address = new HostPort("127.0.0.1", Ports.row(1));
    AgedDirectory.write(directory, address, new AgedFiles.Size(FILES, BLOCKS, 20));

    try (AgedServer server = new AgedServer(directory)) {
      server.awaitReady();
      server.overwrite();
      VerifyReport report = server.verify();

      assertThat(report.problems()).isEmpty();
      assertThat(report.inodes()).isBetween((long) FILES, FILES * 11L / 10);
      assertThat(report.blocks()).isBetween((long) BLOCKS, BLOCKS * 11L / 10);
    }
  }
}
