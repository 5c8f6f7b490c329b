package io.distfs.benchmark.mount;

import io.distfs.shared.workload.AppendWorkload;
import io.distfs.shared.workload.Report;
import io.distfs.shared.workload.SequentialWorkload;
import io.distfs.shared.workload.SmallFilesWorkload;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Large and small files through the {@code java.nio.file} provider, in this process.
 *
 * @param directory the target directory, as a {@code distfs} URI
 * @param settings for {@link FileSystems#newFileSystem(URI, Map)}
 */
public record ProviderWorkload(URI directory, Map<String, String> settings) {
  void run(Suite.Sizes sizes, Report report) throws IOException, InterruptedException {
    try (FileSystem _ = FileSystems.newFileSystem(directory, settings)) {
      new SequentialWorkload(path("big"), sizes.bigMebibytes()).write("nio_seq_write", report);
      new AppendWorkload(path("log")).run("nio_append_1k_fsync", sizes.appends(), report);
      SmallFilesWorkload files = new SmallFilesWorkload(path("small"), sizes.files());
      files.makeDirectories();
      files.create("nio_create_4k_1t", 1, false, report);
    }
    Target.dropCaches();
    try (FileSystem _ = FileSystems.newFileSystem(directory, settings);
        InputStream big = Files.newInputStream(path("big"))) {
      long begin = report.begin("nio_seq_read_cold");
      long bytes = big.transferTo(OutputStream.nullOutputStream());
      report.throughput("nio_seq_read_cold", bytes, System.nanoTime() - begin);
      SmallFilesWorkload files = new SmallFilesWorkload(path("small"), sizes.files());
      files.read("nio_read_small_cold", report);
      files.stat("nio_stat_warm", report);
    }
  }

  private Path path(String name) {
    return Path.of(directory).resolve(name);
  }
}
