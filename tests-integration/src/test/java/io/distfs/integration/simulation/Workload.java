package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.SimulatedKernel.DIRECTORY;
import static io.distfs.integration.simulation.SimulatedKernel.ROOT;

import io.distfs.integration.simulation.Scenario.Knob;
import io.distfs.integration.simulation.SimulatedMount.Daemon;
import io.distfs.rules.row.Records;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.ThreadKind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Has the callers of all mounts make the calls of a scenario. */
final class Workload {
  final InodeId treesDirectory;
  final List<OwnTree> trees = new ArrayList<>();
  final SharedFiles shared;

  // Only if the scenario uses them.
  final Optional<Deliveries> deliveries;
  final Optional<PagedFiles> paged;
  private final Optional<LargeDirectory> large;
  private final Cluster cluster;
  private final List<Queue<Step>> scripts = new ArrayList<>();
  private final CompletableFuture<Long> startNanos = new CompletableFuture<>();
  private int treesBegun;

  Workload(Cluster cluster, SimulatedKernel setUp) {
    this.cluster = cluster;
    this.shared = new SharedFiles(cluster.simulator, setUp);
    this.treesDirectory =
        setUp.vfs.makeNode(InodeId.ROOT, FileName.of("trees"), DIRECTORY, 0, ROOT).inode();
    this.large = firstOf(Action.Kind.LARGE).map(_ -> new LargeDirectory(shared.history, setUp));
    this.deliveries = firstOf(Action.Kind.DELIVERY).map(_ -> new Deliveries(cluster, setUp));
    this.paged = firstOf(Action.Kind.PAGED).map(_ -> new PagedFiles(cluster, setUp));
    deliveries.ifPresent(all -> cluster.witness.onResult(all::committed));
    int callers = cluster.scenario.get(Knob.MOUNTS) * Scenario.CALLERS_PER_MOUNT;
    IntStream.range(0, callers).forEach(_ -> scripts.add(new ArrayDeque<>()));
    cluster.scenario.steps().stream()
        .filter(step -> step.action().kind.isCall())
        .forEach(step -> scripts.get(step.actor() % callers).add(step));
  }

  private Optional<Step> firstOf(Action.Kind kind) {
    return cluster.scenario.steps().stream().filter(step -> step.action().kind == kind).findFirst();
  }

  /** Mounts, and returns when all mounts have leases. */
  void mount() {
    for (int index = 0; index < cluster.scenario.get(Knob.MOUNTS); index++) {
      int first = index * Scenario.CALLERS_PER_MOUNT;
      cluster.mounts.add(
          new SimulatedMount(
              cluster,
              index,
              daemon ->
                  IntStream.range(first, first + Scenario.CALLERS_PER_MOUNT)
                      .forEach(
                          number ->
                              daemon.process.start(
                                  ThreadKind.VIRTUAL,
                                  "caller" + number,
                                  new Program(daemon, number)))));
    }
    cluster.witness.onExpiry(client -> cluster.mounts.forEach(mount -> mount.expired(client)));
    cluster.mounts.forEach(SimulatedMount::mount);
    Cluster.awaitTrue(
        () -> cluster.mounts.stream().allMatch(mount -> mount.daemon() != null), "the mounts");
  }

  /** The time 0 of the scenario is now. */
  void start() {
    startNanos.complete(cluster.simulator.now());
  }

  /** Returns at the time of a step. */
  void awaitTime(Step step) {
    long nanos =
        startNanos.join()
            + TimeUnit.MILLISECONDS.toNanos(step.atMillis())
            - cluster.simulator.now();
    if (nanos > 0) {
      Cluster.sleep(Duration.ofNanos(nanos));
    }
  }

  /** A mount that has calls left, or null. */
  @Nullable String outstanding() {
    for (int number = 0; number < scripts.size(); number++) {
      SimulatedMount mount = cluster.mounts.get(number / Scenario.CALLERS_PER_MOUNT);
      Daemon daemon = mount.daemon();
      if (!mount.isAbandoned
          && (daemon == null || daemon.callsInFlight > 0 || !scripts.get(number).isEmpty())) {
        return "the calls on " + mount.host;
      }
    }
    return null;
  }

  /** One thread of a program. After a remount another goes on with its script. */
  private final class Program implements Runnable {
    private final Daemon daemon;
    private final int number;
    private final Optional<PagedFiles.Caller> pagedCaller;
    private @Nullable OwnTree tree;

    Program(Daemon daemon, int number) {
      this.daemon = daemon;
      this.number = number;
      this.pagedCaller = paged.map(files -> files.new Caller(daemon, number));
    }

    @Override
    public void run() {
      Queue<Step> script = scripts.get(number);
      while (!script.isEmpty()) {
        awaitTime(script.element());
        if (daemon.isUnmounting) {
          return;
        }
        daemon.callsInFlight++;
        call(script.remove());
        if (script.isEmpty() && pagedCaller.isPresent()) {
          call(new Step(0, Action.CLOSE_PAGED, number, 0, 0));
        }
        daemon.callsInFlight--;
      }
    }

    private void call(Step step) {
      long begun = cluster.simulator.now();
      RunLog.note(() -> "caller " + number + " begins " + step);
      try {
        carryOut(step);
        cluster.coverage.add(step.action());
      } catch (SharedFiles.Abandoned _) {
        RunLog.note(() -> "caller " + number + " abandons " + step);
      } catch (FsException e) {
        RunLog.note(() -> "caller " + number + " fails " + step + ": " + e.getMessage());
        cluster.simulator.record("error", e.errno().number());
        daemon.requireCause(e, begun, step);
        if (step.action()
            == Action.WRITE) { // its close may have reported the loss of what it had written
          daemon.doubts.lost(begun, cluster.simulator.now());
        }
      }
      daemon.lookForLosses();
      if (daemon.doubts.isOpen()
          && step.action() != Action.FSYNC) { // so that later calls count again
        call(new Step(step.atMillis(), Action.FSYNC, number, 0, 0));
      }
    }

    private void carryOut(Step step) {
      if (step.action().kind == Action.Kind.SHARED || step.action() == Action.LOCKED_WRITE) {
        shared.new Caller(daemon, number).run(step);
      } else if (step.action().kind == Action.Kind.LARGE) {
        large.orElseThrow().run(daemon, number, step);
      } else if (step.action().kind == Action.Kind.PAGED) {
        pagedCaller.orElseThrow().run(step);
      } else if (step.action() == Action.DELIVER) {
        deliveries.orElseThrow().deliver(daemon, step);
      } else if (step.action() == Action.INSPECT_DELIVERY) {
        deliveries.orElseThrow().inspect(daemon, step);
      } else if (step.action() != Action.PEEK) {
        if (tree == null || !tree.isUsable()) {
          tree = new OwnTree(daemon, treesDirectory, "t" + ++treesBegun);
          trees.add(tree);
        }
        tree.run(step);
      } else if (!trees.isEmpty()) {
        peek(trees.get(step.detail() % trees.size()), "f" + step.target() % 4);
      }
    }

    private void peek(OwnTree other, String file) {
      // Another kernel learns the ID of an uncommitted directory only from a lookup.
      if (!other.isRemoved && new Records(cluster.witness.rows()).inode(other.directory) == null) {
        InodeId _ = daemon.kernel.lookUp(treesDirectory, other.name);
      }
      other.compare(daemon.kernel, file);
    }
  }
}
