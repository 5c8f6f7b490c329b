package io.distfs.shared.sizing;

import io.distfs.shared.config.ByteSize;
import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * The meaning of {@code memory: auto}. Immutable.
 *
 * <p>The JDK's {@code OperatingSystemMXBean} would miss the limit of a cgroup's ancestor, such as a
 * systemd slice, and does not tell a limit from the RAM.
 *
 * @param root the directory that holds {@code proc} and {@code sys}
 * @param cgroups the file that lists this process's cgroups
 * @param requestBytes the memory request of a Kubernetes container; 0 for none
 */
record AutoMemory(Path root, Path cgroups, long requestBytes) {
  static AutoMemory ofThisProcess() {
    Long request = ByteSize.parse(System.getenv().getOrDefault("DISTFS_MEMORY_REQUEST", "0"));
    return new AutoMemory(
        Path.of("/"), ProcessFiles.own("cgroup"), Objects.requireNonNullElse(request, 0L));
  }

  /**
   * A quarter of the RAM, or of the lowest limit of this process's cgroup and its ancestors. A
   * container is entitled to its request, but not to a share of the node.
   */
  long bytes() {
    long ram = ramBytes();
    long limit = cgroupBytesMax();
    if (limit < ram) {
      return Math.max(limit / 4, requestBytes);
    }
    return requestBytes > 0 ? requestBytes : ram / 4;
  }

  private long ramBytes() {
    return lines(root.resolve("proc/meminfo")).stream()
        .filter(line -> line.startsWith("MemTotal:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
        .findFirst()
        .orElse(0);
  }

  private long cgroupBytesMax() {
    long lowest = Long.MAX_VALUE;
    for (String line : lines(cgroups)) {
      String[] fields = line.split(":", 3); // ID, controllers and path; see cgroups(7)
      if (fields[1].isEmpty()) {
        lowest = Math.min(lowest, lowestLimit("sys/fs/cgroup", fields[2], "memory.max"));
      } else if (List.of(fields[1].split(",", -1)).contains("memory")) {
        lowest =
            Math.min(
                lowest, lowestLimit("sys/fs/cgroup/memory", fields[2], "memory.limit_in_bytes"));
      }
    }
    return lowest;
  }

  private long lowestLimit(String hierarchy, String cgroup, String fileName) {
    long lowest = Long.MAX_VALUE;
    for (Path group = Path.of(cgroup); group != null; group = group.getParent()) {
      for (String limit : lines(root.resolve(hierarchy + group, fileName))) {
        if (limit.matches("\\d{1,18}")) { // no limit reads as "max", or as nearly 2^63
          lowest = Math.min(lowest, Long.parseLong(limit));
        }
      }
    }
    return lowest;
  }

  /** None if the file is absent or hidden, as the ancestors of a container's cgroup are. */
  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
    } catch (IOException _) {
      return List.of(); // a security module can refuse what the file's mode allows
    }
  }
}
