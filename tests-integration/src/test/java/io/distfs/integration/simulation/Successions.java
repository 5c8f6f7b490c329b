package io.distfs.integration.simulation;

import io.distfs.client.journal.ReplayRecord;
import io.distfs.client.journal.StateRecord;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Plays the steps of a {@link LastingMount}: its programs, and the ends of its daemons. */
final class Successions {
  private static final int PROGRAMS = 3;

  /** A longer time without a daemon may cost the leases, and then the session. */
  private static final int HARMLESS_MILLIS_MAX = 3000;

  private final Cluster cluster;
  private final Workload workload;
  private final SimulatedKernel observer;
  private final InodeId directory;
  private final LastingMount mount;
  private final List<HeldFile> files = new ArrayList<>();
  private final CompletableFuture<Void> replaced = new CompletableFuture<>();
  private final boolean isCalm;
  private int lastFile;

  private Successions(Cluster cluster, Workload workload, SimulatedKernel observer) {
    this.cluster = cluster;
    this.workload = workload;
    this.observer = observer;
    directory =
        observer
            .vfs
            .makeNode(
                InodeId.ROOT, FileName.of("held"), SimulatedKernel.DIRECTORY, 0, Credentials.ROOT)
            .inode();
    mount = new LastingMount(cluster);
    isCalm =
        cluster.scenario.steps().stream()
            .noneMatch(
                step ->
                    step.action().kind.isFault()
                        || (replacesDaemon(step) && step.target() > HARMLESS_MILLIS_MAX));
  }

  /**
   * Mounts if the scenario has such steps. The result completes when they are played and checked.
   */
  static CompletableFuture<Void> start(
      Cluster cluster, Workload workload, SimulatedKernel observer) {
    List<Step> steps =
        cluster.scenario.steps().stream()
            .filter(step -> step.action().kind == Action.Kind.SUCCESSION)
            .toList();
    if (steps.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    Successions run = new Successions(cluster, workload, observer);
    return Cluster.inThread(Scheduler.current(), "successions", () -> run.play(steps));
  }

  private static boolean replacesDaemon(Step step) {
    return step.action() == Action.KILL_DAEMON || step.action() == Action.UPGRADE_DAEMON;
  }

  private void play(List<Step> steps) {
    List<CompletableFuture<Void>> programs =
        IntStream.range(0, PROGRAMS)
            .mapToObj(
                number ->
                    steps.stream()
                        .filter(step -> !replacesDaemon(step) && step.actor() % PROGRAMS == number)
                        .toList())
            .map(script -> Cluster.inThread(Scheduler.current(), "holder", () -> run(script)))
            .toList();
    steps.stream().filter(Successions::replacesDaemon).forEach(this::replaceDaemon);
    replaced.complete(null);
    programs.forEach(CompletableFuture::join);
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
    List<String> unsaved = mount.unmount();
    files.forEach(file -> file.check(unsaved));
  }

  private static boolean endsWithItsFile(StateRecord record) {
    return !(record instanceof StateRecord.Session
        || record instanceof ReplayRecord.Origin
        || record instanceof ReplayRecord.Numbers
        || record instanceof ReplayRecord.Locked
        || record instanceof StateRecord.Errors
        || record instanceof StateRecord.Fence
        || record instanceof StateRecord.UnsavedLine
        || record instanceof StateRecord.LostLocks);
  }

  private void replaceDaemon(Step step) {
    workload.awaitTime(step);
    try (var _ = cluster.troubles.begin(Action.KILL_MOUNT, mount.host)) {
      if (step.action() == Action.KILL_DAEMON) {
        mount.crash(step);
      } else {
        mount.upgrade(step);
      }
    }
    cluster.coverage.add(step.action());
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
      requireCause(e, step, file);
      if (file != null) {
        file.fail();
      }
      return null;
    }
  }

  private void requireCause(FsException error, Step step, @Nullable HeldFile file) {
    boolean isExcused =
        switch (error.errno()) {
          case EIO -> mount.wasKilled() || !isCalm;
          case ETIMEDOUT, EHOSTDOWN -> !isCalm;

          case EDQUOT -> mount.hasSessionEnded(); // an unlinked file has moved to the trash
          case ENOSPC -> cluster.troubles.mayLackSpace();
          case ESTALE, ENOENT ->
              mount.hasSessionEnded() || (file != null && file.mayLackItsCreation());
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
