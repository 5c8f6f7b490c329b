package io.distfs.integration.simulation;

import io.distfs.integration.simulation.Scenario.Knob;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.server.ServerAssembly;
import io.distfs.server.assembly.LiveSettings;
import io.distfs.server.assembly.Platform;
import io.distfs.server.assembly.ServerParts;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.assembly.SupervisedServer;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.lease.GrantPolicy;
import io.distfs.server.raft.RaftEngine;
import io.distfs.server.raft.RaftSettings;
import io.distfs.server.raft.ReplicatedState;
import io.distfs.server.repair.CopyClient;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import io.distfs.shared.transport.OtherUsers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A server's machine: its directories, and the process that runs there, if any. */
final class SimulatedServer {
  private static final long BLOCK_FILE_BYTES = 2L << 20;

  /** Holds a whole pack, as any real block file does. */
  private static final long PACK_FILE_BYTES = 9L << 19;

  private static final long MIB = 1 << 20;

  final HostPort address;
  final Host host;
  final SimulatedDisks disks;
  final Path data;
  final List<Path> diskPaths;
  private final Cluster cluster;
  private final Duration skew;
  private final Supplier<ServerParts> bugs;
  private SimulatedPlatform platform;
  private SimulatedProcess process;
  private @Nullable SupervisedServer server;
  private int starts;

  ServerId id;

  /** Whether a fault has it now, so that another must leave it alone. */
  boolean isStruck;

  /** It has been removed from the cluster, or is about to be. */
  boolean isGone;

  SimulatedServer(Cluster cluster, int number, Supplier<ServerParts> bugs) {
    this.cluster = cluster;
    this.bugs = bugs;
    Scenario scenario = cluster.scenario;
    host = new Host("s" + number);
    address = Cluster.address(number);
    id = new ServerId(number);
    data = cluster.directory.resolve(host.name);
    diskPaths =
        scenario.get(Knob.DISKS) == 1
            ? List.of()
            : IntStream.range(0, scenario.get(Knob.DISKS))
                .mapToObj(disk -> cluster.createDirectory(host.name + "-disk" + disk))
                .toList();
    skew = cluster.drawSkew();
    cluster.network.assign(address, host);
    disks =
        new SimulatedDisks(
            cluster.simulator, "disks of " + host, scenario.get(Knob.FSYNC_MICROS) * 1_000L);
    platform = new SimulatedPlatform(cluster.network, cluster.log, address, disks);
    process = new SimulatedProcess(cluster.simulator, host.name, skew);
    process.kill();
  }

  SimulatedPlatform platform() {
    return platform;
  }

  SimulatedProcess process() {
    return process;
  }

  /** Null unless it serves. */
  @Nullable ServerAssembly running() {
    return server == null || process.hasEnded() ? null : server.running();
  }

  /** A process for a command on this machine, while the server is down. */
  SimulatedProcess newProcess() {
    host.isOffline = false;
    process =
        new SimulatedProcess(cluster.simulator, host + "." + ++starts, skew.plus(cluster.skipped));
    return process;
  }

  void start() {
    server = null;
    if (cluster.servers.indexOf(this) == cluster.scenario.get(Knob.VICTIM)) {
      platform.startDelay = Duration.ofMillis(cluster.scenario.get(Knob.START_MILLIS));
    }
    SimulatedProcess own = newProcess();
    Thread _ =
        own.start(
            ThreadKind.PLATFORM,
            "main",
            () ->
                server = SupervisedServer.start(settings(), parts(), cause -> failed(own, cause)));
  }

  private ServerSettings settings() {
    Scenario scenario = cluster.scenario;
    var live =
        new LiveSettings(
            Duration.ofSeconds(scenario.get(Knob.HEAL_SECONDS)),
            "",
            LiveSettings.DEFAULT.scrubPeriod(),
            diskPaths);
    return new ServerSettings(
            data,
            address,
            scenario.get(Knob.CAPACITY_MIB) * MIB,
            scenario.changesClasses() ? PACK_FILE_BYTES : BLOCK_FILE_BYTES,
            StoreSettings.DEFAULT,
            Duration.ofSeconds(scenario.get(Knob.SESSION_SECONDS)),
            OtherUsers.REFUSED)
        .withLive(() -> live);
  }

  private ServerParts parts() {
    ServerParts injected = bugs.get();
    SimulatedPlatform own = platform;
    return new ServerParts() {
      @Override
      public Platform platform() {
        return own;
      }

      @Override
      public RaftSettings raft(RaftSettings usual) {
        return injected.raft(
            new RaftSettings(
                usual.self(),
                usual.map(),
                usual.folder(),
                usual.electionTimeout(),
                cluster.scenario.get(Knob.SNAPSHOT_ENTRIES),
                usual.snapshotBytes(),
                usual.snapshotPeriod()));
      }

      @Override
      public ReplicatedState state(ReplicatedState usual) {
        return injected.state(usual);
      }

      @Override
      public RaftEngine engine(RaftEngine usual) {
        return injected.engine(usual);
      }

      @Override
      public CopyClient copies(CopyClient usual) {
        return injected.copies(usual);
      }

      @Override
      public GrantPolicy grantPolicy(GrantPolicy usual) {
        return cluster.scenario.has(Knob.RANDOM_POLICY)
            ? new RandomGrantPolicy(Scheduler.current().random())
            : usual;
      }
    };
  }

  private void failed(SimulatedProcess own, Throwable cause) {
    if (!isGone) {
      cluster.simulator.fail(
          new Violation(Invariant.ERRORS, own + " has stopped by itself", cause));
    }
  }

  /** As SIGTERM does; returns when the process has ended. */
  void stop() {
    SimulatedProcess own = process;
    Thread stopping =
        own.start(
            ThreadKind.PLATFORM,
            "shutdown",
            () -> {
              SupervisedServer started = Cluster.await(() -> server, "the start of " + own);
              ServerAssembly serving = started.running();
              if (serving != null) {
                serving.awaitLastChanges();
              }
              started.close();
            });
    Cluster.awaitTrue(() -> own.hasEnded() || !stopping.isAlive(), "the shutdown of " + own);
    if (!own.hasEnded()) {
      kill();
    }
  }

  void kill() {
    cluster.coverage.addTasks(running());
    process.kill();
    cluster.network.closeAbandoned();
    try {
      // The dead process keeps its lock within this JVM, but on the old inode.
      Files.deleteIfExists(new FolderLayout(data).lock());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void cutPower() {
    host.isOffline = true;
    kill();
    disks.cutPower();
  }

  /** The data directory is lost, and only separate disks keep their blocks. */
  void loseSystemDisk() {
    cutPower();
    disks.lose(data);
    platform = new SimulatedPlatform(cluster.network, cluster.log, address, disks);
    Cluster.delete(data);
  }

  @Override
  public String toString() {
    return host.name;
  }
}
