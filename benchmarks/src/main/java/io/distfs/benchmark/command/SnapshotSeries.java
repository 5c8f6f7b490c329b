package io.distfs.benchmark.command;

import io.distfs.client.admin.AdminSession;
import io.distfs.client.admin.SnapshotClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;

/**
 * For {@code space-bench}: replaces a directory's snapshots by a number of new ones, in one process
 * instead of one for each.
 */
public final class SnapshotSeries {
  private SnapshotSeries() {}

  /** Takes the servers, the directory's inode number and the number of snapshots. */
  public static void main(String[] arguments) {
    InodeId directory = new InodeId(Long.parseLong(arguments[1]));
    int count = Integer.parseInt(arguments[2]);
    try (AdminSession session = new AdminSession(HostPort.parseAll(arguments[0]), "space-bench")) {
      SnapshotClient snapshots = new SnapshotClient(session);
      snapshots.list(directory, false).forEach(old -> snapshots.delete(directory, old.name()));
      for (int i = 0; i < count; i++) {
        var _ = snapshots.take(directory, FileName.of("bench-" + i), _ -> {});
      }
    }
  }
}
