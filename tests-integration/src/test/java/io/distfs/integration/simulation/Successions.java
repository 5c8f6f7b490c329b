package io.distfs.integration.simulation;

import io.distfs.client.journal.ReplayRecord;
import io.distfs.client.journal.StateRecord;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Plays the steps of a {@link LastingMount}: its programs, and the ends of its daemons. */
final class Successions {
  private static final int PROGRAMS = 3;
  private static final Set<Action> ABSENCES =
      EnumSet.of(Action.LEAVE_TREE, Action.CONTEST_TREE, Action.EVICT_TREE);

  /** After these a redo may stop early. An open file without a name ends with its session. */
  private static final Set<Action> OBSTACLES_TO_REDO =
      EnumSet.of(Action.LOCK_HELD, Action.UNLINK_HELD, Action.CONTEST_TREE, Action.EVICT_TREE);

  /** A longer time without a daemon may cost the leases, and then the session. */
  private static final int HARMLESS_MILLIS_MAX = 3000;

  private final Cluster cluster;
  private final Commands commands;
  private final OtherMount other;
  private final Workload workload;
  private final SimulatedKernel observer;
  private final InodeId directory;
  private final LastingMount mount;
  private final List<HeldFile> files = new ArrayList<>();
  private final List<LastingTree> trees = new ArrayList<>();

  /** The daemon is replaced, or absent, for one reason at a time. */
  private final Semaphore disruption = new Semaphore(1);

  private final CompletableFuture<Void> replaced = new CompletableFuture<>();
  private final boolean isCalm;
  private int lastFile;

  private Successions(Cluster cluster, Workload workload, Administrator administrator) {
    this.commands = administrator.commands;
    this.cluster = cluster;
    this.workload = workload;
    this.observer = administrator.kernel;
    directory =
        observer
            .vfs
            .makeNode(
                InodeId.ROOT, FileName.of("held"), SimulatedKernel.DIRECTORY, 0, Credentials.ROOT)
            .inode();
    mount = new LastingMount(cluster);
    other = new OtherMount(cluster, directory);
    isCalm =
        cluster.scenario.steps().stream()
            .noneMatch(
                step ->
                    step.action().kind.isFault()
                        || ABSENCES.contains(step.action())
                        || (replacesDaemon(step) && step.target() > HARMLESS_MILLIS_MAX));
  }

  /**
   * Mounts if the scenario has such steps. The result completes when they are played and checked.
   */
  static CompletableFuture<Void> start(
      Cluster cluster, Workload workload, Administrator administrator) {
    List<Step> steps =
        cluster.scenario.steps().stream()
            .filter(step -> step.action().kind == Action.Kind.SUCCESSION)
            .toList();
    if (steps.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    Successions run = new Successions(cluster, workload, administrator);
    return Cluster.inThread(Scheduler.current(), "successions", () -> run.play(steps));
  }

  private static boolean replacesDaemon(Step step) {
    return step.action() == Action.KILL_DAEMON
        || step.action() == Action.ROLL_BACK_DAEMON
        || step.action() == Action.UPGRADE_DAEMON;
  }

  private void play(List<Step> steps) {
    List<CompletableFuture<Void>> holders = start(steps, Successions::usesHeldFile, this::run);
    List<CompletableFuture<Void>> changers = start(steps, Successions::usesTree, this::changeTrees);
    steps.stream().filter(Successions::replacesDaemon).forEach(this::replaceDaemon);
    changers.forEach(CompletableFuture::join);
    replaced.complete(null);
    holders.forEach(CompletableFuture::join);
    files.forEach(HeldFile::awaitUnlocked);
    Cluster.awaitNone(
        () ->
            mount.records().stream()
                .filter(Successions::endsWithItsFile)
                .findFirst()
                .map(record -> "the removal of " + record)
                .orElse(null));
    if (isCalm && mount.hasSessionEnded()) {
      throw new Violation(
          Invariant.DURABILITY, "no fault explains the end of the lasting mount's session");
    }
    boolean mayLose = mayLose();
    List<String> unsaved = mount.unmount();
    if (!mayLose && !unsaved.isEmpty()) {
      throw new Violation(Invariant.DURABILITY, "the lasting mount has lost " + unsaved);
    }
    files.forEach(file -> file.check(unsaved, mayLose));
    trees.forEach(tree -> tree.check(other, !unsaved.isEmpty(), cluster.troubles.mayLackSpace()));
    other.unmount();
  }

  private static boolean usesTree(Step step) {
    return step.action() == Action.CHANGE_TREE
        || step.action() == Action.INSPECT_TREE
        || ABSENCES.contains(step.action());
  }

  private static boolean usesHeldFile(Step step) {
    return !usesTree(step) && !replacesDaemon(step);
  }

  private static List<CompletableFuture<Void>> start(
      List<Step> steps, Predicate<Step> isOfKind, Consumer<List<Step>> program) {
    return IntStream.range(0, PROGRAMS)
        .mapToObj(
            number ->
                steps.stream()
                    .filter(isOfKind)
                    .filter(step -> step.actor() % PROGRAMS == number)
                    .toList())
        .map(
            script ->
                Cluster.inThread(Scheduler.current(), "program", () -> program.accept(script)))
        .toList();
  }

  /** Whether anything so far allows the mount to give up an acknowledged change. */
  private boolean mayLose() {
    boolean mayNotRedo =
        cluster.scenario.get(Scenario.Knob.LEVEL) < FeatureLevel.SAFE_DEFAULTS
            || cluster.scenario.steps().stream()
                .anyMatch(step -> OBSTACLES_TO_REDO.contains(step.action()));
    return mount.mayLackRecords()
        || cluster.troubles.mayLackSpace()
        || (mayNotRedo && mount.hasSessionEnded());
  }

  private static boolean endsWithItsFile(StateRecord record) {
    return !(record instanceof StateRecord.Session
        || record instanceof ReplayRecord.Origin
        || record instanceof ReplayRecord.Numbers
        || record instanceof ReplayRecord.Locked
        || record instanceof ReplayRecord.Applied // if its daemon died after the response
        || record instanceof StateRecord.Errors
        || record instanceof StateRecord.Fence
        || record instanceof StateRecord.UnsavedLine
        || record instanceof StateRecord.LostLocks);
  }

  private void replaceDaemon(Step step) {
    workload.awaitTime(step);
    disrupt(
        () -> {
          if (step.action() == Action.UPGRADE_DAEMON) {
            mount.upgrade(step);
          } else {
            mount.crash(step);
          }
        });
    cluster.coverage.add(step.action());
  }

  private void disrupt(Runnable fault) {
    disruption.acquireUninterruptibly();
    try (var _ = cluster.troubles.begin(Action.KILL_MOUNT, mount.host)) {
      fault.run();
    } finally {
      disruption.release();
    }
  }

  private void changeTrees(List<Step> script) {
    LastingTree tree = null;
    for (Step step : script) {
      workload.awaitTime(step);
      if (tree == null || !tree.isUsable()) {
        tree = new LastingTree(mount, directory, "t" + trees.size());
        trees.add(tree);
      }
      RunLog.note(() -> "a program begins " + step);
      try {
        call(tree, step);
        cluster.coverage.add(step.action());
      } catch (FsException e) {
        RunLog.note(() -> "a program fails " + step + ": " + e.getMessage());
        requireCause(e, step);
        tree.retire();
      }
    }
  }

  private void call(LastingTree tree, Step step) {
    switch (step.action()) {
      case CHANGE_TREE -> tree.change(step.random());
      case INSPECT_TREE -> tree.inspect(other, !isCalm, step.detail() % 2 == 0);
      default -> disrupt(() -> new Absence(cluster, mount, other, commands).play(tree, step));
    }
  }

  private void run(List<Step> script) {
    HeldFile file = null;
    for (Step step : script) {
      workload.awaitTime(step);
      file = call(file, step);
    }
    replaced.join();
    for (Action last : List.of(Action.SYNC_HELD, Action.CLOSE_HELD)) {
      file = file == null ? null : call(file, new Step(0, last, 0, 0, 0));
    }
  }

  /** Returns the file that the program has open afterwards. */
  private @Nullable HeldFile call(@Nullable HeldFile open, Step step) {
    HeldFile file = open;
    RunLog.note(() -> "a holder begins " + step);
    try {
      if (file == null) {
        file = new HeldFile(mount, observer, directory, FileName.of("h" + ++lastFile));
        files.add(file);
      }
      switch (step.action()) {
        case WRITE_HELD -> file.write(step);
        case SYNC_HELD -> file.sync();
        case UNLINK_HELD -> file.unlink();
        case LOCK_HELD -> file.lock(step);
        case CLOSE_HELD -> {
          file.close();
          file = null;
        }
        default -> throw new IllegalArgumentException(step.toString());
      }
      cluster.coverage.add(step.action());
      return file;
    } catch (FsException e) {
      RunLog.note(() -> "a holder fails " + step + ": " + e.getMessage());
      requireCause(e, step);
      if (file != null) {
        file.fail();
      }
      return null;
    }
  }

  private void requireCause(FsException error, Step step) {
    boolean isExcused =
        switch (error.errno()) {
          case EIO -> mayLose() || !isCalm;
          case ETIMEDOUT, EHOSTDOWN -> !isCalm;

          case EDQUOT -> mount.hasSessionEnded(); // an unlinked file has moved to the trash
          case ENOSPC -> cluster.troubles.mayLackSpace();
          case ESTALE, ENOENT, EEXIST -> mayLose();
          default -> false;
        };
    if (!isExcused) {
      throw new Violation(
          Invariant.ERRORS,
          "no fault explains " + error.errno() + " of '" + step + "' on the lasting mount",
          error);
    }
  }
}
