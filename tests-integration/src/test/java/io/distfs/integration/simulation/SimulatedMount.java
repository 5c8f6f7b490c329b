package io.distfs.integration.simulation;

import io.distfs.client.access.AccessTimePolicy;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.client.vfs.DistfsClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.integration.simulation.Scenario.Knob;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.Records;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import io.distfs.shared.transport.Identity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A client's machine, and the real client that runs there as a mount would. */
final class SimulatedMount {
  private static final long BUFFER_BYTES = 4L << 20;
  private static final long CACHE_BYTES = 512L << 10;

  /** For what the close has set off in other threads. */
  private static final Duration EXIT = Duration.ofMillis(10);

  /** If this mount does not write behind, it does not until close either, as with dirsync. */
  private static final int DIRSYNC_INDEX = 2;

  final Host host;
  final List<Daemon> daemons = new ArrayList<>();
  final List<Daemon> killed = new ArrayList<>();
  private final Cluster cluster;
  private final Duration skew;
  private final boolean writesBehind;
  private final boolean createsSynchronously;
  private final Consumer<Daemon> onMounted;
  private SimulatedProcess process;
  private @Nullable Daemon daemon;
  private int starts;

  /** Whether a fault has it now, so that another must leave it alone. */
  boolean isStruck;

  /** It stays suspended, and the others have to finish without it. */
  boolean isAbandoned;

  /** One run of the mount. */
  final class Daemon {
    final SimulatedProcess process = SimulatedMount.this.process;
    final Host host = SimulatedMount.this.host;
    final SimulatedKernel kernel;
    final Doubts doubts = new Doubts();
    int callsInFlight;
    boolean isUnmounting;
    private final SimulatedRpc rpc;
    private boolean hasLostSession;

    private int unsaved;
    private long lookedNanos = cluster.simulator.now();

    private Daemon(Vfs vfs, SimulatedRpc rpc) {
      this.rpc = rpc;
      kernel =
          new SimulatedKernel(vfs, Duration.ofMillis(cluster.scenario.get(Knob.KERNEL_MILLIS)));
      vfs.onInvalidate(kernel);
    }

    boolean hasLostSession() {
      return hasLostSession;
    }

    /** Fails unless a fault explains the error. */
    void requireCause(FsException error, long begunNanos, Object call) {
      cluster.troubles.requireCause(error, host, begunNanos, hasLostSession, call);
    }

    /** See {@link MissedChanges}. */
    boolean mayBeMissedSince(long nanos) {
      return cluster.missedChanges.includeThoseOf(this, nanos);
    }

    boolean isShortOfSpace() {
      return cluster.troubles.mayLackSpace();
    }

    boolean wouldReportLosses() {
      return !killed.contains(this);
    }

    /** Whether it has told of any loss. */
    boolean hasReportedLoss() {
      return unsaved > 0;
    }

    /** After each call: a loss that the client reports must have a cause. */
    void lookForLosses() {
      long began = cluster.simulator.now();
      List<String> lines = kernel.vfs.unsavedFiles();
      if (lines.size() > unsaved) {
        unsaved = lines.size();
        doubts.lost(lookedNanos, cluster.simulator.now());
        if (!hasLostSession
            && !cluster.troubles.mayLackSpace()
            && !isUnmounting
            && !cluster.scenario.has(Knob.QUOTA_KIB)) {
          throw new Violation(
              Invariant.DURABILITY, process + " kept its session, but has lost " + lines);
        }
      }
      lookedNanos = began;
    }

    /** A close, or a change of names or attributes, has succeeded in exactly this span. */
    void changed(long begunNanos, long endedNanos) {
      if (!writesBehind) {
        doubts.committed(begunNanos, endedNanos);
      }
    }

    /**
     * Without write-behind, the log has a closed file already. Few crashes come soon enough to show
     * that.
     *
     * @param content null if the file is removed
     */
    void requireCommitted(InodeId directory, String name, byte @Nullable [] content) {
      if (writesBehind) {
        return;
      }
      Records records = new Records(cluster.witness.rows());
      Dentry entry = records.dentry(directory, FileName.of(name));
      long size = entry == null ? -1 : records.require(entry.inode()).size;
      if (size != (content == null ? -1 : content.length)) {
        throw new Violation(
            Invariant.DURABILITY,
            "a call on %s in directory %s returns before its commit on %s"
                .formatted(name, directory, process));
      }
    }

    /** An fsync covers all earlier changes of the mount. */
    void sync(Runnable fsync) {
      long began = cluster.simulator.now();
      fsync.run();
      long ended = cluster.simulator.now();
      lookForLosses();
      doubts.synced(began, ended);
    }
  }

  SimulatedMount(Cluster cluster, int index, Consumer<Daemon> onMounted) {
    this.cluster = cluster;
    this.onMounted = onMounted;
    this.host = new Host("m" + index);
    if (cluster.scenario
        .hasTenants()) { // so that all other invariants are checked with tickets too
      SimulatedKeys.enrol(cluster, host, Scope.of(InodeId.ROOT));
    }
    this.skew = cluster.drawSkew();
    this.writesBehind = (cluster.scenario.get(Knob.SYNCHRONOUS) >> index & 1) == 0;
    this.createsSynchronously = !writesBehind && index == DIRSYNC_INDEX;
    this.process = new SimulatedProcess(cluster.simulator, host.name, skew);
  }

  SimulatedProcess process() {
    return process;
  }

  /** Null unless it is mounted. */
  @Nullable Daemon daemon() {
    return daemon;
  }

  void mount() {
    process = new SimulatedProcess(cluster.simulator, host + "." + ++starts, skew);
    Thread _ =
        process.start(
            ThreadKind.PLATFORM,
            "main",
            () -> {
              daemon = Cluster.await(this::start, "a mount");
              daemons.add(daemon);
              onMounted.accept(daemon);
            });
  }

  /** With a new transport, since a client that fails to connect closes its own. */
  private Daemon start() {
    var rpc = new SimulatedRpc(cluster.network, host, Identity.client());
    ClientSettings settings =
        settings(cluster, writesBehind).withWriteBehindUntilClose(!createsSynchronously);
    Vfs vfs = DistfsClient.connectOver(rpc, settings).vfs();
    return new Daemon(TimedOutChanges.watch(cluster, process.toString(), vfs), rpc);
  }

  /** A client in the caller's process. Its buffers are small, so that they fill. */
  static Vfs connect(Cluster cluster, SimulatedRpc rpc, boolean writesBehind) {
    return DistfsClient.connectOver(rpc, settings(cluster, writesBehind)).vfs();
  }

  static ClientSettings settings(Cluster cluster, boolean writesBehind) {
    String name = Scheduler.current().toString();
    return new ClientSettings(
            cluster.addresses(),
            name,
            ClientSettings.OPERATION_DEADLINE_DEFAULT,
            ClientSettings.CACHE_TIMEOUT_DEFAULT,
            CACHE_BYTES,
            BUFFER_BYTES,
            ClientSettings.READAHEAD_BYTES_MAX_DEFAULT,
            ClientSettings.WRITEBACK_AGE_DEFAULT,
            AccessTimePolicy.DEFAULT,
            false,
            ClientSettings.SERVER_USER_DEFAULT,
            null,
            writesBehind,
            List.of(cluster.directory.resolve("rescue")))
        .withWriteBehindUntilClose(true);
  }

  /** The servers have ended the session of the client with that name. */
  void expired(String client) {
    Daemon running = daemon;
    if (running != null && running.process.toString().equals(client)) {
      running.hasLostSession = true;
      running.doubts.lost(cluster.simulator.now(), cluster.simulator.now());
      if (!isAbandoned && !cluster.troubles.mayLoseSession(host)) {
        cluster.simulator.fail(
            new Violation(
                Invariant.DURABILITY, "no fault explains the end of the session of " + client));
      }
    }
  }

  /** After a suspend. */
  void wake() {
    isAbandoned = false;
    host.isOffline = false;
    process.resume();
  }

  void kill() {
    if (daemon != null) {
      killed.add(daemon);
      daemon.doubts.lost(cluster.simulator.now(), Long.MAX_VALUE);
    }
    end();
  }

  private void end() {
    daemon = null;
    process.kill();
    cluster.network.closeAbandoned();
  }

  void unmount() {
    unmount(ClientSettings.OPERATION_DEADLINE_DEFAULT);
  }

  /**
   * Lets the calls in flight end, and closes the client, which may lose what it cannot send in
   * time.
   */
  void unmount(Duration within) {
    Daemon running = Cluster.await(this::daemon, "the mount of " + host);
    running.isUnmounting = true;
    Cluster.awaitTrue(() -> running.callsInFlight == 0, "the calls on " + host);
    Thread closing =
        process.start(
            ThreadKind.PLATFORM,
            "unmount",
            () -> {
              running.kernel.vfs.close(within);
              running.rpc.close();
              running.lookForLosses();
              Cluster.sleep(EXIT);
            });
    Cluster.awaitTrue(() -> !closing.isAlive(), "the unmount of " + host);
    end();
  }
}
