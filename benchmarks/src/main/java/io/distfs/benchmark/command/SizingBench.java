package io.distfs.benchmark.command;

import io.distfs.benchmark.aged.AgedDirectory;
import io.distfs.benchmark.aged.AgedServer;
import io.distfs.benchmark.aged.TaskRounds;
import io.distfs.benchmark.apply.AgedFiles;
import io.distfs.benchmark.apply.StoredFiles;
import io.distfs.benchmark.cluster.LocalCluster;
import io.distfs.benchmark.cluster.ServerReadings;
import io.distfs.client.DistfsFilesystem;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.store.RocksDbMetaStore;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.file.DirectoryTree;
import io.distfs.shared.message.VerifyReport;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code sizing-bench}: the figures of {@code docs/operations/sizing.md}. */
@Command(
    name = "sizing-bench",
    description = "Measure what files, data and servers cost.",
    mixinStandardHelpOptions = true,
    scope = CommandLine.ScopeType.INHERIT)
public final class SizingBench {
  private static final double MIB = 1 << 20;
  private static final int SMALL_BYTES = 4096;
  private static final Duration IDLE = Duration.ofSeconds(10);
  private static final String SENT = "rpc_bytes_total{direction=\"sent\"}";

  /** Runs and exits. */
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new SizingBench()).execute(arguments));
  }

  @Command(description = "Metadata space of files of several sizes.")
  void space(
      @Option(
              names = "--files",
              paramLabel = "N",
              defaultValue = "100000",
              description = "Files of each size (default: ${DEFAULT-VALUE}).")
          int files)
      throws IOException {
    for (int bytes : List.of(0, SMALL_BYTES, 1 << 20)) {
      System.out.printf(
          "%,d files of %,d bytes: %.0f MiB of metadata per million%n",
          files, bytes, metadataBytes(files, bytes) * 1e6 / files / MIB);
    }
    System.out.printf(
        "1 TiB in files of 256 MiB: %.1f MiB of metadata%n", metadataBytes(4096, 256 << 20) / MIB);
  }

  @Command(
      description = "Resident memory of a metadata store with the default settings, as it grows.")
  void memory(
      @Option(
              names = "--millions",
              paramLabel = "N",
              defaultValue = "3",
              description = "Millions of empty files (default: ${DEFAULT-VALUE}).")
          int millions)
      throws IOException {
    Path directory = Files.createTempDirectory("sizing-bench");
    long before = ServerReadings.residentBytes(ProcessHandle.current());
    try (RocksDbMetaStore store = RocksDbMetaStore.open(directory, StoreSettings.DEFAULT)) {
      StoredFiles files = new StoredFiles(store);
      for (int made = 1; made <= millions; made++) {
        files.add(1_000_000, 0);
        store.flush();
        System.gc();
        System.out.printf(
            "%d million files: %.0f MiB of heap, %.0f MiB outside it%n",
            made,
            ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / MIB,
            (ServerReadings.residentBytes(ProcessHandle.current()) - before) / MIB);
      }
    } finally {
      DirectoryTree.delete(directory);
    }
  }

  @Command(
      description =
          "The leader's traffic and commits, idle and while one client writes small files.")
  void traffic(
      @Option(
              names = "--servers",
              paramLabel = "N",
              split = ",",
              defaultValue = "3,7,12",
              description = "Cluster sizes (default: ${DEFAULT-VALUE}).")
          int[] sizes,
      @Option(
              names = "--files",
              paramLabel = "N",
              defaultValue = "1000",
              description =
                  "Files of 4 KiB, each durable before the next (default: ${DEFAULT-VALUE}).")
          int files,
      @Option(
              names = "--port",
              paramLabel = "PORT",
              defaultValue = "17401",
              description = "First loopback port (default: ${DEFAULT-VALUE}).")
          int port)
      throws IOException, InterruptedException {
    for (int size : sizes) {
      Path directory = Files.createTempDirectory("sizing-bench");
      try (LocalCluster cluster = new LocalCluster(size, port)) {
        cluster.start(directory);
        write(cluster, "/warm-up", files);
        double before = cluster.leaderMetric(SENT);
        Thread.sleep(IDLE);
        double idle = (cluster.leaderMetric(SENT) - before) / IDLE.toSeconds();
        System.out.printf(
            "%d servers: idle %.1f KiB/s; %s%n", size, idle / 1024, underLoad(cluster, files));
      } finally {
        DirectoryTree.delete(directory);
      }
    }
  }

  @Command(
      description = {
        "Write the data directory of a server in long use, for 'tasks'.",
        "Its block files are sparse: distfs-server would allocate 4 KiB for each block."
      })
  void age(
      @Parameters(paramLabel = "DIRECTORY", description = "Empty or absent.") Path directory,
      @Option(
              names = "--files",
              paramLabel = "N",
              defaultValue = "200000",
              description = "Live files (default: ${DEFAULT-VALUE}).")
          long files,
      @Option(
              names = "--blocks",
              paramLabel = "N",
              defaultValue = "250000",
              description = "Their blocks (default: ${DEFAULT-VALUE}).")
          long blocks,
      @Option(
              names = "--snapshots",
              paramLabel = "N",
              defaultValue = "200",
              description = "Snapshots of the root directory (default: ${DEFAULT-VALUE}).")
          int snapshots,
      @Option(
              names = "--port",
              paramLabel = "PORT",
              defaultValue = "17401",
              description = "The server's loopback port (default: ${DEFAULT-VALUE}).")
          int port)
      throws IOException, InterruptedException {
    AgedDirectory.write(
        directory, new HostPort("127.0.0.1", port), new AgedFiles.Size(files, blocks, snapshots));
    System.out.printf(
        "generated in %.0f s of CPU: %.0f MiB of metadata%n",
        cpuSeconds(), diskBytes(new FolderLayout(directory).meta()) / MIB);
    long began = System.nanoTime();
    try (AgedServer server = new AgedServer(directory)) {
      server.awaitReady();
      System.out.printf("first start, which scans all slots: %.1f s%n", secondsSince(began));
    }
  }

  @Command(description = "Start time, memory and rows read per task of a server in long use.")
  int tasks(
      @Parameters(paramLabel = "DIRECTORY", description = "Written by 'age'; reusable.")
          Path directory,
      @Option(
              names = "--seconds",
              paramLabel = "N",
              defaultValue = "600",
              description = "Longest wait for the tasks (default: ${DEFAULT-VALUE}).")
          int seconds,
      @Option(names = "--verify", description = "Also verify the metadata.") boolean verifies)
      throws IOException, InterruptedException {
    long resident = ServerReadings.residentBytes(ProcessHandle.current());
    long began = System.nanoTime();
    try (AgedServer server = new AgedServer(directory)) {
      server.awaitReady();
      System.out.printf("start: %.1f s; %s%n", secondsSince(began), resources(resident));
      System.out.println("after the start: " + TaskRounds.watch(server, Map.of(), seconds));
      System.out.println(resources(resident));
      Map<String, Long> before = server.rowsRead();
      server.overwrite();
      System.out.println("after one overwrite: " + TaskRounds.watch(server, before, seconds));
      System.out.println(resources(resident));
      return !verifies || isSound(server) ? 0 : 1;
    }
  }

  private static boolean isSound(AgedServer server) {
    long began = System.nanoTime();
    double cpu = cpuSeconds();
    VerifyReport report = server.verify();
    System.out.printf(
        "verify of %,d inodes and %,d blocks: %.1f s, %.1f s of CPU, %,d rows read; problems: %s%n",
        report.inodes(),
        report.blocks(),
        secondsSince(began),
        cpuSeconds() - cpu,
        server.rowsRead().get("state-check"),
        report.problems());
    return report.problems().isEmpty();
  }

  private static String resources(long residentBefore) throws IOException {
    System.gc();
    return "%.0f MiB of heap, %.0f MiB outside it; %.0f s of CPU so far"
        .formatted(
            ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / MIB,
            (ServerReadings.residentBytes(ProcessHandle.current()) - residentBefore) / MIB,
            cpuSeconds());
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private static double cpuSeconds() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
  }

  private static String underLoad(LocalCluster cluster, int files) {
    double sent = -cluster.leaderMetric(SENT);
    double commits = -cluster.leaderMetric("commit_duration_seconds_count");
    double seconds = -cluster.leaderMetric("commit_duration_seconds_sum");
    write(cluster, "/file", files);
    sent += cluster.leaderMetric(SENT);
    commits += cluster.leaderMetric("commit_duration_seconds_count");
    seconds += cluster.leaderMetric("commit_duration_seconds_sum");
    return "per file %.1f KiB sent and %.1f commits; %.2f ms per commit"
        .formatted(sent / files / 1024, commits / files, 1e3 * seconds / commits);
  }

  private static void write(LocalCluster cluster, String prefix, int files) {
    byte[] content = new byte[SMALL_BYTES];
    new SplittableRandom(1).nextBytes(content);
    try (DistfsFilesystem client = cluster.open()) {
      for (int i = 0; i < files; i++) {
        client.write(prefix + i, content);
      }
    }
  }

  private static long metadataBytes(int files, int fileBytes) throws IOException {
    Path directory = Files.createTempDirectory("sizing-bench");
    try {
      try (RocksDbMetaStore store = RocksDbMetaStore.open(directory, StoreSettings.DEFAULT)) {
        new StoredFiles(store).add(files, fileBytes);
        store.flush();
      }
      return diskBytes(directory);
    } finally {
      DirectoryTree.delete(directory);
    }
  }

  private static long diskBytes(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }
}
