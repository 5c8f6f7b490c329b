package io.distfs.integration.simulation;

import io.distfs.integration.simulation.Scenario.Knob;
import io.distfs.integration.simulation.SimulatedMount.Daemon;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.rules.apply.PendingRemovals;
import io.distfs.rules.check.Verifier;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.query.StateHash;
import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.StorageTable;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.health.Health;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.health.HealthCode;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.inspect.Caller;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What must become true once the faults and calls of a scenario are over. */
final class Aftermath {
  /** The longest rest of the search for unreferenced blocks. */
  private static final Duration SWEEP_PERIOD = Duration.ofMinutes(10);

  private static final Duration SETTLING = Duration.ofSeconds(4);

  private final Cluster cluster;
  private final Workload workload;
  private final Administrator administrator;
  private final Commands commands;

  Aftermath(Cluster cluster, Workload workload, Administrator administrator) {
    this.cluster = cluster;
    this.workload = workload;
    this.administrator = administrator;
    this.commands = administrator.commands;
  }

  void check() {
    finishCalls();
    for (SimulatedMount mount : cluster.mounts) {
      if (mount.isAbandoned) {
        Cluster.awaitNone(() -> trashBeside(mount));
        cluster.troubles.begin(Action.ABANDON_MOUNT, mount.host).close();
        mount.wake();
        finishCalls();
      }
    }
    if (cluster.troubles.hasOccurred(Action.ROT_BLOCKS)) {
      JobProgress _ = commands.complete(Operation.SCRUB, 0);
    }
    administrator.classes.check();
    onEachMount(administrator.classes::checkCaches);
    if (cluster.scenario.has(Knob.LAST_DRAIN)) {
      drainLastStruck();
    }
    readEverything();
    if (cluster.scenario.has(Knob.LAST_LOSSES)) {
      readWithoutServers();
    }
    Cluster.awaitNone(
        () -> {
          administrator.checkSnapshots();
          return null;
        });
    workload.shared.check();
    endClients();
    Cluster.awaitNone(this::backlog);
    administrator.classes.checkBucket();
    administrator.classes.image.boot();
    skipIdleTime();
    Cluster.awaitNone(this::difference);
    List<String> problems = Verifier.problems(cluster.witness.rows());
    if (!problems.isEmpty()) {
      throw new Violation(Invariant.ACCOUNTING, problems.toString());
    }
    cluster.members().forEach(server -> cluster.coverage.addTasks(server.running()));
    if (cluster.troubles.hasOccurred(Action.ROT_BLOCKS)) {
      new LastReplicas(cluster, commands).check(workload.treesDirectory);
    }
  }

  private void readEverything() {
    onEachMount(daemon -> workload.shared.new Caller(daemon, -1).readAll());
    onEachMount(
        daemon -> {
          // A look at a tree may end its owner's stale session, and so put more of it in doubt.
          workload.trees.forEach(tree -> daemon.kernel.lookUp(workload.treesDirectory, tree.name));
          workload.trees.forEach(tree -> tree.check(daemon.kernel));
          workload.deliveries.ifPresent(all -> all.check(daemon));
          workload.paged.ifPresent(all -> all.check(daemon));
        });
  }

  private void drainLastStruck() {
    cluster.members().stream()
        .filter(server -> server.host.equals(cluster.troubles.lastStruckServer()))
        .forEach(administrator::drain);
  }

  /** The mounts know the old places of the blocks. A majority stays. */
  private void readWithoutServers() {
    List<ServerId> holders =
        cluster.witness.facts().rowsAfter(new BlockId(0), 1).stream()
            .flatMap(row -> row.info().servers().stream())
            .toList();
    List<SimulatedServer> members = cluster.members();
    int spare = Math.min((members.size() - 1) / 2, members.size() - serversPerBlock());
    List<SimulatedServer> lost =
        members.stream()
            .filter(server -> holders.contains(server.id))
            .limit(Math.max(0, spare))
            .toList();
    if (lost.isEmpty() || cluster.troubles.mayLackSpace() || !cluster.scenario.healsSoon()) {
      return;
    }
    List<Troubles.Trouble> troubles = new ArrayList<>();
    for (SimulatedServer server : lost) {
      Cluster.awaitNone(this::unhealed);
      troubles.add(cluster.troubles.begin(Action.LOSE_SERVER, server.host));
      server.kill();
      Cluster.awaitTrue(
          () ->
              commands.health().stream()
                  .anyMatch(
                      check ->
                          check.code().equals(HealthCode.SERVER_DOWN.name())
                              && check.message().contains(server.address.toString())),
          "the absence of " + server);
      JobProgress _ = commands.complete(Operation.HEAL, 0);
    }
    readEverything();
    lost.forEach(SimulatedServer::start);
    troubles.forEach(Troubles.Trouble::close);
  }

  private int serversPerBlock() {
    return new StorageTable(cluster.witness.rows())
        .classesInUse().stream()
            .mapToInt(used -> used instanceof StorageClass.Coded code ? code.shards() : 0)
            .reduce(cluster.scenario.get(Knob.REPLICAS), Math::max);
  }

  private @Nullable String unhealed() {
    List<ServerId> running =
        cluster.members().stream()
            .filter(server -> server.running() != null)
            .map(server -> server.id)
            .toList();
    return cluster.witness.facts().rowsAfter(new BlockId(0), Integer.MAX_VALUE).stream()
        .filter(
            row ->
                row.info().servers().stream().filter(running::contains).count()
                        < row.wanted(cluster.scenario.get(Knob.REPLICAS))
                    || (!row.siblings().isEmpty() && !row.bad().isEmpty()))
        .findFirst()
        .map(row -> "the repair of " + row)
        .orElse(null);
  }

  private void finishCalls() {
    Cluster.awaitNone(workload::outstanding);
    onEachMount(daemon -> daemon.sync(daemon.kernel.vfs::syncAll));
  }

  /** A pause of all servers lets the time to the next sweep pass, without its million turns. */
  private void skipIdleTime() {
    long end = cluster.simulator.now() + SETTLING.toNanos();
    Cluster.awaitNone(() -> cluster.simulator.now() < end ? difference() : null);
    if (cluster.simulator.now() >= end) {
      cluster.members().forEach(server -> server.process().pause());
      Cluster.sleep(SWEEP_PERIOD);
      cluster.members().forEach(server -> server.process().resume());
    }
  }

  /** The mounts that exist do it, one after the other, and repeat it after an excused error. */
  private void onEachMount(Consumer<Daemon> work) {
    for (SimulatedMount mount : cluster.mounts) {
      Daemon daemon = mount.daemon();
      if (daemon != null && !mount.isAbandoned) {
        CompletableFuture<Void> done =
            Cluster.inThread(
                daemon.process, "checker", () -> Cluster.awaitNone(() -> attempt(daemon, work)));
        Duration limit = cluster.simulator.patience.multipliedBy(2);
        Void _ = Scheduler.current().completeOnTimeout(done.copy(), null, limit).join();
        if (!done.isDone()) {
          throw new Violation(Invariant.LIVENESS, "a call on " + daemon.host + " never returns");
        }
      }
    }
  }

  private @Nullable String attempt(Daemon daemon, Consumer<Daemon> work) {
    long begun = cluster.simulator.now();
    try {
      daemon.lookForLosses();
      work.accept(daemon);
      return null;
    } catch (SharedFiles.Abandoned _) {
      return "a symlink on " + daemon.host;
    } catch (FsException e) {
      daemon.requireCause(e, begun, "the last checks");
      return "the end of errors on " + daemon.host + ": " + e.getMessage();
    }
  }

  /**
   * A sleeping or killed mount may hold back only what comes from the directories that it has used.
   */
  private @Nullable String trashBeside(SimulatedMount sleeping) {
    List<Daemon> absent =
        Stream.concat(
                Stream.ofNullable(sleeping.daemon()),
                cluster.mounts.stream().flatMap(mount -> mount.killed.stream()))
            .toList();
    return workload.trees.stream()
        .filter(tree -> absent.stream().noneMatch(daemon -> daemon.kernel.hasUsed(tree.directory)))
        .filter(tree -> PendingRemovals.from(cluster.witness.rows(), tree.directory) > 0)
        .findFirst()
        .map(
            tree ->
                "the removals of %s to reach the trash beside %s"
                    .formatted(tree.name, sleeping.host))
        .orElse(null);
  }

  /** Their grants end with their sessions, so that all garbage can go. */
  private void endClients() {
    cluster.mounts.forEach(SimulatedMount::unmount);
    administrator.kernel.vfs.close();
  }

  private @Nullable String backlog() {
    StateFacts facts = cluster.witness.facts();
    if (facts.sessionCount() > 0) {
      facts.sessions().forEach(session -> commands.evict(session.session()));
      return "the end of all sessions";
    }
    if (facts.hasReclaims()) {
      return "the deletion of blocks";
    }
    // These are health findings, although they are shown among the activities.
    List<Activity> activities =
        commands.activities().stream()
            .filter(one -> !one.name().equals("quota") && !one.name().equals(Health.CLASS_STALLED))
            .toList();
    if (!activities.isEmpty()) {
      return activities.toString();
    }
    List<HealthCheck> findings =
        commands.health().stream()
            .filter(check -> !cluster.troubles.explains(HealthCode.valueOf(check.code())))
            .toList();
    return findings.isEmpty() ? null : findings.toString();
  }

  /** Each server has the state of the witness, and the blocks that it lists. */
  private @Nullable String difference() {
    StateFacts facts = cluster.witness.facts();
    long hash = StateHash.of(cluster.witness.rows());
    for (SimulatedServer server : cluster.members()) {
      MetaReader rows = Objects.requireNonNull(server.platform().store()).frozen();
      if (new StateFacts(rows).appliedIndex() != facts.appliedIndex()) {
        return server + " to catch up";
      }
      if (StateHash.of(rows) != hash) {
        throw new Violation(
            Invariant.ACCOUNTING,
            "the state of " + server + " differs at entry " + facts.appliedIndex());
      }
    }
    List<BlockRow> blocks = facts.rowsAfter(new BlockId(0), Integer.MAX_VALUE);
    for (ClusterState.Member member : commands.state().reports()) {
      ServerId id = member.report().server();
      long listed = blocks.stream().filter(row -> row.info().servers().contains(id)).count();
      if (member.report().blocks() != listed) {
        return "server %s to have its %d blocks, not %d"
            .formatted(id, listed, member.report().blocks());
      }
    }
    return null;
  }
}
