package io.distfs.integration.simulation;

import io.distfs.client.admin.AdminSession;
import io.distfs.client.admin.SnapshotClient;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.tree.Difference;
import io.distfs.client.tree.TreeAccess;
import io.distfs.client.tree.TreeClone;
import io.distfs.client.tree.TreeRestore;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.integration.simulation.Scenario.Knob;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.DiskRequest;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.ServerRequest;
import io.distfs.shared.message.TrashChange;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.setting.SnapshotSchedule;
import io.distfs.shared.transport.Identity;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets up the data services, and carries out the administrator's steps one after the other. */
final class Administrator {
  private static final Logger LOG = LoggerFactory.getLogger(Administrator.class);

  final Host host = new Host("admin");
  final Commands commands;
  final ClassChanges classes;

  /** A client without leases, as the Java API gives. */
  final SimulatedKernel kernel;

  private final Cluster cluster;
  private final List<Snapshot> snapshots = new ArrayList<>();
  private int names;

  /** With all files in it, by their paths. */
  private record Snapshot(FileName name, InodeId root, SortedMap<String, byte[]> files) {}

  /** Returns once the cluster serves. */
  Administrator(Cluster cluster) {
    this.cluster = cluster;
    this.commands = new Commands(cluster, host);
    this.classes = new ClassChanges(cluster, commands);
    Cluster.awaitTrue(
        () ->
            commands.state().reports().stream().filter(member -> !member.report().opening()).count()
                == cluster.servers.size(),
        "the servers");
    this.kernel =
        new SimulatedKernel(
            SimulatedMount.connect(
                cluster, new SimulatedRpc(cluster.network, host, Identity.client()), false),
            Duration.ZERO);
  }

  /** Each command has a session of its own. */
  private void inSession(Consumer<AdminSession> command) {
    var rpc = new SimulatedRpc(cluster.network, host, Identity.client());
    try (var session =
        new AdminSession(rpc, cluster.addresses(), "command", UnaryOperator.identity())) {
      command.accept(session);
    }
  }

  void configure(InodeId trees) {
    classes.addStore();
    Scenario scenario = cluster.scenario;
    Map<Setting, Long> everywhere =
        Map.of(
            Setting.COMPRESSION, (long) scenario.get(Knob.COMPRESSION),
            Setting.DEDUP, (long) scenario.get(Knob.DEDUP),
            Setting.TRASH, scenario.has(Knob.TRASH) ? 7 : Setting.INHERIT);
    inSession(
        session -> {
          MetadataClient metadata = session.metadata();
          Result _ =
              metadata.mutate(
                  new Mutation.ChangeSettings(SettingsOwner.of(InodeId.ROOT), everywhere));
          if (scenario.has(Knob.QUOTA_KIB)) {
            Result _ = metadata.mutate(new Mutation.CountUsage());
            set(metadata, trees, Setting.QUOTA, scenario.get(Knob.QUOTA_KIB) * 1024L);
            set(metadata, trees, Setting.QUOTA_FILES, 10_000);
          }
          if (scenario.has(Knob.SCHEDULE)) {
            set(
                metadata,
                InodeId.ROOT,
                Setting.SNAPSHOTS,
                new SnapshotSchedule(0).with(SnapshotSchedule.Period.MINUTELY, 2).packed());
          }
        });
  }

  private static void set(MetadataClient metadata, InodeId directory, Setting setting, long value) {
    Result _ =
        metadata.mutate(
            new Mutation.ChangeSettings(SettingsOwner.of(directory), Map.of(setting, value)));
  }

  void run(Step step, Workload workload) {
    long begun = cluster.simulator.now();
    RunLog.note(() -> "administrator begins " + step);
    try {
      carryOut(step, workload);
      cluster.coverage.add(step.action());
    } catch (FsException e) {
      LOG.info("{} has failed: {}", step, e.getMessage());
      // A command is not repeated, and tells its user to try again.
      boolean isPassing =
          e.errno() == Errno.EAGAIN
              || e.errno() == Errno.EHOSTDOWN
              || e.errno() == Errno.ETIMEDOUT
              || e.errno() == Errno.EBUSY;
      boolean isBeingEmptied = step.action() == Action.EMPTY_TRASH && e.errno() == Errno.EBUSY;
      if (!isBeingEmptied && (!isPassing || cluster.troubles.areAbsent())) {
        cluster.troubles.requireCause(e, host, begun, false, step);
      }
    }
  }

  private void carryOut(Step step, Workload workload) {
    Snapshot snapshot =
        snapshots.isEmpty() ? null : snapshots.get(step.target() % snapshots.size());
    List<SimulatedServer> members = cluster.members();
    SimulatedServer server = members.get(step.actor() % members.size());
    switch (step.action()) {
      case SNAPSHOT -> takeSnapshot(workload);
      case DELETE_SNAPSHOT, CLONE, RESTORE -> {
        if (snapshot == null) {
          takeSnapshot(workload);
        } else if (step.action() == Action.DELETE_SNAPSHOT) {
          delete(snapshot, workload.treesDirectory);
        } else {
          copy(snapshot, step.action() == Action.RESTORE);
        }
      }
      case EMPTY_TRASH ->
          inSession(
              session ->
                  session
                      .metadata()
                      .mutate(
                          new Mutation.Trash(
                              step.detail() % 2 == 0
                                  ? new TrashChange.Empty(0)
                                  : new TrashChange.EmptyPart(0, workload.treesDirectory, 0))));
      case COMPACT -> commands.complete(Operation.COMPACT, 0);
      case SCRUB -> commands.complete(Operation.SCRUB, 0);
      case SET_CLASS ->
          inSession(session -> classes.set(session.metadata(), step, workload.treesDirectory));
      case MIGRATE -> classes.beginMigration(step);
      case TAKE_IMAGE -> classes.image.take(step);
      case VERIFY -> commands.mark();
      case DRAIN -> drain(server);
      case DRAIN_DISK -> drainDisk(server);
      case JOIN -> join();
      default -> throw new IllegalArgumentException(step.toString());
    }
  }

  /** It must hold each tree as it was at some moment of the command, if all mounts have flushed. */
  private void takeSnapshot(Workload workload) {
    FileName name = FileName.of("s" + ++names);
    Map<OwnTree, Integer> versions = new LinkedHashMap<>();
    workload.trees.forEach(tree -> versions.put(tree, tree.model.version()));
    inSession(
        session -> {
          SnapshotClient.Taken taken =
              new SnapshotClient(session).take(workload.treesDirectory, name, _ -> {});
          snapshots.add(new Snapshot(name, taken.root(), read(taken.root())));
          if (taken.unflushed().isEmpty()) {
            versions.forEach((tree, version) -> tree.check(kernel, taken.root(), version));
          }
        });
  }

  private SortedMap<String, byte[]> read(InodeId root) {
    SortedMap<String, byte[]> all = new TreeMap<>();
    kernel
        .list(root)
        .forEach(
            (tree, directory) ->
                OwnTree.read(kernel, directory.inode())
                    .forEach((file, bytes) -> all.put(tree + "/" + file, bytes)));
    return all;
  }

  private void requireEqual(Snapshot snapshot, InodeId root, String what) {
    SortedMap<String, byte[]> found = read(root);
    if (!TreeModel.equal(found, snapshot.files, Set.of())) {
      throw new Violation(
          Invariant.COHERENCE,
          "%s %s is %s, but was %s"
              .formatted(
                  what,
                  snapshot.name,
                  TreeModel.describe(found),
                  TreeModel.describe(snapshot.files)));
    }
  }

  void checkSnapshots() {
    snapshots.forEach(snapshot -> requireEqual(snapshot, snapshot.root, "snapshot"));
  }

  private void delete(Snapshot snapshot, InodeId directory) {
    requireEqual(snapshot, snapshot.root, "snapshot");
    snapshots.remove(snapshot);
    inSession(session -> new SnapshotClient(session).delete(directory, snapshot.name));
  }

  /**
   * Clones a snapshot. The clone may then lose its files, and get them back from a snapshot of its
   * own.
   */
  private void copy(Snapshot snapshot, boolean restores) {
    FileName name = FileName.of("clone" + ++names);
    inSession(
        session -> {
          TreeAccess access = TreeAccess.of(session.metadata());
          long _ = new TreeClone(access, InodeId.ROOT, name).from(snapshot.root, _ -> {});
          InodeId clone = kernel.requireEntry(InodeId.ROOT, name.toString());
          if (restores) {
            SnapshotClient client = new SnapshotClient(session);
            InodeId wanted = client.take(clone, FileName.of("before"), _ -> {}).root();
            kernel.list(clone).values().stream()
                .limit(2)
                .forEach(
                    tree ->
                        kernel
                            .list(tree.inode())
                            .keySet()
                            .forEach(file -> kernel.unlink(tree.inode(), file)));
            InodeId current = client.take(clone, FileName.of("after"), _ -> {}).root();
            TreeRestore.passQuotas(access);
            var _ = new TreeRestore(access, wanted, current, new Failures()).run(List.of());
            Cluster.sleep(ClientSettings.CACHE_TIMEOUT_DEFAULT); // this client has no leases
          }
          requireEqual(snapshot, clone, "the copy of");
        });
  }

  private static final class Failures implements TreeRestore.Listener {
    @Override
    public void progress(long entries) {}

    @Override
    public void failed(Difference entry, String reason) {
      throw new Violation(
          Invariant.ERRORS,
          "a restore fails at " + new String(entry.path(), StandardCharsets.UTF_8) + ": " + reason);
    }
  }

  /** The drain has to end, and is then cancelled. */
  void drain(SimulatedServer server) {
    if (cluster.members().size() <= cluster.scenario.get(Knob.REPLICAS)
        || !cluster.changeOfMembers.tryAcquire()) {
      return;
    }
    ServerId id = server.id;
    JobProgress _ = commands.complete(Operation.DRAIN, id.value());
    Cluster.awaitNone(
        () -> {
          if (cluster.witness.facts().serverStates().of(id).isDeparting()) {
            commands.change(new ServerRequest.CancelDrain(id));
          }
          return null;
        });
    cluster.changeOfMembers.release();
  }

  private void drainDisk(SimulatedServer server) {
    if (server.diskPaths.isEmpty() || !cluster.changeOfMembers.tryAcquire()) {
      return;
    }
    String path = server.diskPaths.getFirst().toString();
    for (DiskRequest.Action action :
        List.of(DiskRequest.Action.DRAIN, DiskRequest.Action.CANCEL_DRAIN)) {
      Cluster.awaitNone(
          () -> {
            JobProgress progress =
                commands.change(server, new DiskRequest(action, server.id, path));
            return progress.state() == JobProgress.State.RUNNING
                ? action + ": " + progress.detail()
                : null;
          });
    }
    cluster.changeOfMembers.release();
  }

  private void join() {
    if (cluster.hasRoomForServer()) {
      SimulatedServer server = cluster.addServer();
      server.isStruck = true;
      commands.join(server, null);
      server.isStruck = false;
    }
  }
}
