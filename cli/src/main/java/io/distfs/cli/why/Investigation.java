package io.distfs.cli.why;

import io.distfs.cli.place.MountControl;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.HealthClient;
import io.distfs.client.admin.InspectClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.health.HealthCode;
import io.distfs.shared.health.Severity;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.FileLocks;
import io.distfs.shared.inspect.FileState;
import io.distfs.shared.inspect.Inspector;
import io.distfs.shared.inspect.MountCalls;
import io.distfs.shared.inspect.SessionInfo;
import io.distfs.shared.inspect.SlowCall;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks a mount's daemon and its cluster in parallel. Either may hang, so whatever has arrived by
 * the deadline is used. For one use.
 */
public final class Investigation {
  /** With the start of the JVM, the command then ends within 5 s. */
  private static final Duration LIMIT = Duration.ofMillis(3500);

  static final String DAEMON_UNRESPONSIVE = "DAEMON_UNRESPONSIVE";

  private static final Executor THREAD_PER_SOURCE =
      task -> Thread.ofPlatform().daemon().start(task);

  private final MountControl control;
  private final AdminClient admin;
  private final Map<InodeId, FileLocks> files = new ConcurrentHashMap<>();
  private volatile @Nullable List<SessionInfo> sessions;
  private volatile @Nullable FileState target;
  private volatile String basePath = "/";

  public Investigation(MountControl control, AdminClient admin) {
    this.control = control;
    this.admin = admin;
  }

  public Evidence gather() {
    var calls = CompletableFuture.supplyAsync(control::calls, THREAD_PER_SOURCE);
    var health = CompletableFuture.supplyAsync(() -> HealthClient.ask(admin), THREAD_PER_SOURCE);
    var leader = CompletableFuture.runAsync(() -> askLeader(calls), THREAD_PER_SOURCE);
    CompletableFuture.allOf(calls, health, leader)
        .handle((_, _) -> true)
        .completeOnTimeout(false, LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .join();

    List<HealthCheck> problems = new ArrayList<>();
    MountCalls seen = succeeded(calls) ? calls.join() : null;
    if (seen == null) {
      problems.add(daemonProblem(failure(calls)));
    }
    if (succeeded(health)) {
      problems.addAll(health.join().checks());
    }
    List<SessionInfo> known = sessions;
    if (known == null
        && problems.stream().noneMatch(check -> check.code().equals(HealthCode.NO_LEADER.name()))) {
      problems.add(leaderProblem(failure(leader)));
    }
    return new Evidence(
        Path.of(basePath, control.mount().inside().toString()).toString(),
        seen,
        target,
        Map.copyOf(files),
        known == null ? List.of() : known,
        problems);
  }

  private void askLeader(CompletableFuture<MountCalls> pending) {
    Inspector inspector = new InspectClient(admin).inspector();
    InodeId base = control.mount().base();
    FileState top = base.equals(InodeId.ROOT) ? null : inspector.file(base, List.of());
    if (top != null) {
      basePath = top.locks().label();
    }
    target = inspector.file(base, control.mount().entries());
    sessions = inspector.mounts();
    MountCalls calls = pending.join();
    for (InodeId inode :
        Stream.concat(calls.waiting().stream(), calls.recent().stream())
            .map(SlowCall::inode)
            .distinct()
            .toList()) {
      FileState file = inspector.file(inode, List.of());
      if (file != null) {
        files.put(inode, file.locks());
      }
    }
  }

  private static HealthCheck leaderProblem(FsException failure) {
    return failure.errno() == Errno.EPERM
        ? new HealthCheck(
            "KEY_SCOPED",
            Severity.WARNING,
            "paths, lock holders and the cluster's health are missing, because this machine's key is scoped",
            "On a server, run distfs locks and distfs health.")
        : new HealthCheck(
            "LEADER_UNREACHABLE",
            Severity.CRITICAL,
            "cannot ask the leader: " + failure.detail(),
            "Check the servers and the network: distfs status");
  }

  private static HealthCheck daemonProblem(FsException failure) {
    return switch (failure.errno()) {
      case ETIMEDOUT, EHOSTDOWN ->
          new HealthCheck(
              DAEMON_UNRESPONSIVE,
              Severity.CRITICAL,
              "the daemon of this mount is paused, overloaded or dead: " + failure.detail(),
              "Check its process and log. If it is gone, unmount and mount again.");
      default ->
          new HealthCheck(
              "CALLS_UNKNOWN",
              Severity.WARNING,
              failure.detail(),
              "distfs locks and distfs mounts show the leader's view.");
    };
  }

  private static boolean succeeded(Future<?> source) {
    return source.state() == Future.State.SUCCESS;
  }

  private static FsException failure(Future<?> source) {
    if (source.state() != Future.State.FAILED) {
      return new FsException(Errno.ETIMEDOUT, "no response within " + LIMIT.toMillis() + " ms");
    }
    if (source.exceptionNow() instanceof FsException known) {
      return known;
    }
    throw new IllegalStateException("gathering evidence failed", source.exceptionNow());
  }
}
