package io.distfs.integration.simulation;

import io.distfs.integration.simulation.SimulatedMount.Daemon;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.server.namespace.BlockRow;
import io.distfs.server.namespace.MetaReader;
import io.distfs.server.namespace.StateFacts;
import io.distfs.server.namespace.StateHash;
import io.distfs.server.namespace.Verifier;
import io.distfs.shared.error.FsException;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.inspect.Caller;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What must become true once the faults and calls of a scenario are over. */
final class Aftermath {
  /** Findings that need an administrator, or a day to pass, in a cluster that is otherwise well. */
  private static final Set<String> LASTING = Set.of();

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
    Cluster.awaitNone(workload::outstanding);
    onEachMount(daemon -> daemon.sync(daemon.kernel.vfs::syncAll));
    Cluster.awaitNone(this::trashOfOthers);
    if (cluster.troubles.hasOccurred(Action.ROT_BLOCKS)) {
      JobProgress _ = commands.complete(Operation.SCRUB, 0);
    }
    onEachMount(daemon -> workload.shared.new Caller(daemon, -1).readAll());
    onEachMount(
        daemon -> {
          // A look at a tree may end its owner's stale session, and so put more of it in doubt.
          workload.trees.forEach(tree -> daemon.kernel.lookUp(workload.treesDirectory, tree.name));
          workload.trees.forEach(tree -> tree.check(daemon.kernel));
        });
    Cluster.awaitNone(
        () -> {
          administrator.checkSnapshots();
          return null;
        });
    workload.shared.check();
    endClients();
    Cluster.awaitNone(this::backlog);
    Cluster.awaitNone(this::difference);
    List<String> problems = Verifier.problems(cluster.witness.rows());
    if (!problems.isEmpty()) {
      throw new Violation(Invariant.ACCOUNTING, problems.toString());
    }
    cluster.members().forEach(server -> cluster.coverage.addTasks(server.running()));
  }

  /** The mounts that exist do it, one after the other, and repeat it after an excused error. */
  private void onEachMount(Consumer<Daemon> work) {
    for (SimulatedMount mount : cluster.mounts) {
      Daemon daemon = mount.daemon();
      if (daemon != null && !mount.isAbandoned) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Thread _ =
            daemon.process.start(
                ThreadKind.VIRTUAL,
                "checker",
                () -> {
                  Cluster.awaitNone(() -> attempt(daemon, work));
                  done.complete(null);
                });
        Void _ =
            Scheduler.current()
                .completeOnTimeout(done, null, Cluster.patience.multipliedBy(2))
                .join();
      }
    }
  }

  private @Nullable String attempt(Daemon daemon, Consumer<Daemon> work) {
    try {
      daemon.lookForLosses();
      work.accept(daemon);
      return null;
    } catch (SharedFiles.Abandoned _) {
      return "a symlink on " + daemon.host;
    } catch (FsException e) {
      return "the end of errors on " + daemon.host + ": " + e.getMessage();
    }
  }

  private @Nullable String trashOfOthers() {
    return null;
  }

  /** Their grants end with their sessions, so that all garbage can go. */
  private void endClients() {
    for (SimulatedMount mount : cluster.mounts) {
      if (!mount.isAbandoned) {
        mount.unmount();
      }
    }
    administrator.kernel.vfs.close();
  }

  private @Nullable String backlog() {
    StateFacts facts = cluster.witness.facts();
    if (facts.hasReclaims()) {
      return "the deletion of blocks";
    }
    List<Activity> activities = commands.activities();
    if (!activities.isEmpty()) {
      return activities.toString();
    }
    List<HealthCheck> findings =
        commands.health().stream().filter(check -> !LASTING.contains(check.code())).toList();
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
