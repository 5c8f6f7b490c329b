package io.distfs.server.offload;

import io.distfs.server.task.Task;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.transport.PeerRpc;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Supplier;

/**
 * The leader's work on backups: schedules, retention and checks. It reads files as a client does,
 * so the module {@code backup} provides it, as a {@link ServiceLoader} service. Beside the {@link
 * Task}, its methods are thread-safe.
 */
public interface BackupAgent extends Task {
  /** Makes the agent of a server. */
  interface Provider {
    BackupAgent create(Host host);
  }

  /**
   * What a server offers its agent.
   *
   * @param transport makes a connection to the cluster, which the caller closes
   * @param address where this machine reaches the server
   */
  record Host(
      StoreContext context,
      StoreMonitor monitor,
      Supplier<PeerRpc> transport,
      HostPort address,
      Supplier<Duration> scrubPeriod,
      Metrics metrics) {}

  /** How many backups a check has covered, and which of them are damaged. */
  record Checked(int backups, List<BackupId> damaged) {}

  /** Empty for a program that was built without the module. */
  static Optional<BackupAgent> load(Host host) {
    return ServiceLoader.load(Provider.class, Provider.class.getClassLoader())
        .findFirst()
        .map(provider -> provider.create(host));
  }

  /** What runs, and what is overdue or damaged. Does not block. */
  List<Activity> activities();

  /** Checks the backups of a store now, and records the findings. With {@code reads}, all bytes. */
  Checked check(StorageClass.InStore store, boolean reads);

  /** Counts the intact backups of a store that another way to its bucket lacks. Records nothing. */
  int countMissing(Bucket bucket);
}
