package io.distfs.integration.simulation;

import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.health.HealthCode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.transport.Identity;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Bit rot on all servers at once, which may leave a block without an intact replica. A file then
 * gives EIO and never other bytes, and health says so. The cluster is of no use for further checks.
 */
final class LastReplicas {
  /** About as many as a scenario fills, so that some pages are hit on all servers and some not. */
  private static final int PAGES = 100;

  private final Cluster cluster;
  private final Commands commands;
  private final Map<String, File> files = new TreeMap<>();

  @SuppressWarnings("ArrayRecordComponent") // never compared as a whole
  private record File(InodeId inode, byte[] content) {}

  LastReplicas(Cluster cluster, Commands commands) {
    this.cluster = cluster;
    this.commands = commands;
  }

  /** For the files below a directory, which no client changes any more. */
  void check(InodeId directory) {
    withEmptyCaches(kernel -> record(kernel, directory, ""));
    cluster.members().forEach(server -> server.disks.rot(PAGES));
    Set<String> damaged = unreadable();
    JobProgress _ = commands.complete(Operation.SCRUB, 0);
    Set<String> lost = unreadable();
    cluster.coverage.addRot(files.size(), lost.size());
    if (!damaged.containsAll(lost)) {
      throw new Violation(
          Invariant.DURABILITY,
          "%s were unreadable before the scrub, and %s after it".formatted(damaged, lost));
    }
    Cluster.awaitTrue(
        () -> lost.isEmpty() || isLossReported() || unreadable().isEmpty(),
        "health to report the loss of " + lost);
  }

  private boolean isLossReported() {
    return commands.health().stream()
        .anyMatch(check -> check.code().equals(HealthCode.BLOCKS_LOST.name()));
  }

  private void record(SimulatedKernel kernel, InodeId directory, String path) {
    kernel
        .list(directory)
        .forEach(
            (name, child) -> {
              if (child.type() == FileType.DIRECTORY) {
                record(kernel, child.inode(), path + name + "/");
              } else {
                files.put(path + name, new File(child.inode(), kernel.content(child.inode())));
              }
            });
  }

  private Set<String> unreadable() {
    Set<String> paths = new TreeSet<>();
    withEmptyCaches(
        kernel ->
            files.forEach(
                (path, file) -> {
                  if (!isReadable(kernel, path, file)) {
                    paths.add(path);
                  }
                }));
    return paths;
  }

  private static boolean isReadable(SimulatedKernel kernel, String path, File file) {
    try {
      if (!Arrays.equals(kernel.content(file.inode), file.content)) {
        throw new Violation(Invariant.DURABILITY, "bit rot has changed the content of " + path);
      }
      return true;
    } catch (FsException e) {
      if (e.errno() != Errno.EIO) {
        throw new Violation(Invariant.ERRORS, "bit rot in " + path + " gives " + e.errno(), e);
      }
      return false;
    }
  }

  private void withEmptyCaches(Consumer<SimulatedKernel> reads) {
    try (var rpc = new SimulatedRpc(cluster.network, new Host("reader"), Identity.client());
        var vfs = SimulatedMount.connect(cluster, rpc, false)) {
      reads.accept(new SimulatedKernel(vfs, Duration.ZERO));
    }
  }
}
