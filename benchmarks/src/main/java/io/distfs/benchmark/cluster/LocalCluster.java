package io.distfs.benchmark.cluster;

import io.distfs.client.DistfsFilesystem;
import io.distfs.server.ServerAssembly;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.transport.OtherUsers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Servers in this process, on loopback, with the metrics of their leader. Confined to one thread.
 */
public final class LocalCluster implements AutoCloseable {
  private static final Duration SETTLE_MAX = Duration.ofMinutes(3);
  private static final Duration POLL = Duration.ofMillis(500);

  private final List<HostPort> addresses;
  private final List<ServerAssembly> servers = new ArrayList<>();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private @Nullable ServerAssembly leader;

  /** So many servers on consecutive ports; none runs yet. */
  public LocalCluster(int size, int firstPort) {
    addresses =
        IntStream.range(0, size).mapToObj(i -> new HostPort("127.0.0.1", firstPort + i)).toList();
  }

  /** Formats and starts the servers, and waits until those beyond the voters are learners. */
  public void start(Path directory) throws InterruptedException {
    ClusterMap map = Formatter.newCluster(addresses, 0, Instant.now());
    for (ServerInfo server : map.servers()) {
      Path data = directory.resolve(server.id().toString());
      Formatter.format(data, map, server.id());
      ServerSettings settings =
          new ServerSettings(
              data,
              server.address(),
              64 << 20,
              16 << 20,
              StoreSettings.DEFAULT,
              ServerSettings.SESSION_DEFAULT,
              OtherUsers.REFUSED);
      servers.add(ServerAssembly.start(settings, failure::set));
    }
    long deadline = System.nanoTime() + SETTLE_MAX.toNanos();
    while (leader == null) {
      if (failure.get() != null || System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("the cluster does not start", failure.get());
      }
      Thread.sleep(POLL);
      leader = servers.stream().filter(this::leadsAll).findAny().orElse(null);
    }
  }

  private boolean leadsAll(ServerAssembly server) {
    return server.isReady()
        && metric(server, "servers{state=\"up\"}").orElse(0) == servers.size()
        && metric(server, "voters{state=\"up\"}").orElse(0)
            == Math.min(servers.size(), MemberChange.VOTERS_MAX);
  }

  /** A new client. */
  public DistfsFilesystem open() {
    return DistfsFilesystem.open(addresses.getFirst().toString());
  }

  /** The value of a series, named without the prefix {@code distfs_}. */
  public double leaderMetric(String series) {
    if (leader == null || !leader.isReady() || failure.get() != null) {
      throw new IllegalStateException(
          "a server failed or the leader changed; repeat on a quieter machine", failure.get());
    }
    return metric(leader, series).orElseThrow();
  }

  private static OptionalDouble metric(ServerAssembly server, String series) {
    return ServerReadings.metric(server.metrics().scrape(), series);
  }

  @Override
  public void close() {
    servers.forEach(ServerAssembly::close);
  }
}
