package io.distfs.server.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.transport.NotLeaderException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TaskRunnerTest implements Task {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  private long now;
  private int steps;
  private int resets;
  private Supplier<Step> work = () -> Step.IDLE;
  private @Nullable Blocked blocked;
  private final ManualTask task =
      new ManualTask(TaskSpec.onLeader("test", Duration.ofSeconds(1)), this, () -> now);

  @Override
  public Step step() {
    steps++;
    return work.get();
  }

  @Override
  public @Nullable Blocked blocked() {
    return blocked;
  }

  @Override
  public void reset() {
    resets++;
  }

  private void run(int seconds) {
    for (int i = 0; i < seconds; i++) {
      task.round();
      now += SECOND;
    }
  }

  private void failWith(RuntimeException failure) {
    work =
        () -> {
          throw failure;
        };
  }

  @Test
  void taskRunsOnlyOnTheLeaderOfAServerThatServes() {
    task.isServing = false;
    run(1);
    task.isServing = true;
    task.term = TaskRunner.NOT_LEADING;
    run(1);
    assertThat(steps).isZero();
    task.term = 2;
    run(1);
    assertThat(steps).isOne();
  }

  @Test
  void changeOfTermCancelsTheRoundAndResetsTheTask() {
    work =
        () -> {
          task.term = steps == 3 ? 2 : 1;
          assertThat(task.runner.isCancelled()).isEqualTo(steps == 3);
          return Step.MORE;
        };
    run(1);
    assertThat(steps).isEqualTo(3);
    assertThat(resets).isZero();
    work = () -> Step.IDLE;
    run(2);
    assertThat(resets).isOne();
  }

  @Test
  void stopEndsAWaitAndAllRoundsButThoseThatLastUntilClosed() {
    work =
        () -> {
          task.runner.stop();
          return task.runner.await(new CompletableFuture<Step>());
        };
    run(2);
    assertThat(steps).isOne();

    work = () -> Step.IDLE;
    task.runner.register(TaskSpec.onEveryServer("all", Duration.ZERO), this, () -> false).round();
    assertThat(steps).isOne();
    task.runner
        .register(
            TaskSpec.of("last", TaskSpec.Scope.UNTIL_CLOSED, Duration.ZERO), this, () -> false)
        .round();
    assertThat(steps).isEqualTo(2);
  }

  @Test
  void failingTaskBacksOffAndIsAProblemAfterAMinuteUntilItSucceeds() {
    failWith(new FsException(Errno.EIO, "broken"));
    run(60);
    assertThat(steps).isBetween(12, 16);
    assertThat(task.findings()).isEmpty();
    run(6);
    task.assertFailed("task test has been failing", "broken");
    work = () -> Step.IDLE;
    run(6);
    assertThat(task.runner.activities()).isEmpty();
  }

  @Test
  void expectedFailuresAreShownButAreNoProblem() {
    for (RuntimeException failure :
        List.of(
            new FsException(Errno.EHOSTDOWN, "down"),
            new CompletionException(new NotLeaderException(null)),
            new ArithmeticException("has its own code"))) {
      failWith(failure);
      run(70);
      assertThat(task.runner.activities()).singleElement().asString().contains("waiting: ");
      assertThat(task.findings()).isEmpty();
    }
  }

  @Test
  void waitingTaskRestsForItsPause() {
    work = () -> new Step.Waiting("a peer", Duration.ofSeconds(3));
    run(6);
    assertThat(steps).isEqualTo(2);
  }

  @Test
  void blockedItemIsAProblemAfterAMinuteWhileThisServerLeads() {
    blocked = new Blocked("inode 7", "leased", now, 2);
    run(59);
    assertThat(task.runner.activities()).singleElement().asString().contains("inode 7");
    assertThat(task.findings()).isEmpty();
    run(1);
    task.assertFailed("inode 7", "2 items", "leased");
    task.term = TaskRunner.NOT_LEADING;
    assertThat(task.runner.activities()).isEmpty();
  }

  @Test
  void longRoundIsShownAsBusy() {
    List<Activity> seen = new ArrayList<>();
    work =
        () -> {
          seen.addAll(task.runner.activities());
          now += 10 * SECOND;
          return steps == 1 ? new Step.Progress(42) : Step.IDLE;
        };
    run(1);
    assertThat(seen).extracting(Activity::detail).containsExactly("busy for 10 s, 42 left");
    assertThat(task.runner.activities()).isEmpty();
  }

  @Test
  void figuresAreExported() {
    Metrics metrics = new Metrics();
    task.runner.export(metrics);
    blocked = new Blocked("inode 7", "leased", now, 3);
    run(1);
    failWith(new FsException(Errno.EIO, "broken"));
    run(1);
    assertThat(metrics.scrape())
        .contains(
            "distfs_task_steps_total{task=\"test\"} 2.0",
            "distfs_task_failures_total{task=\"test\"} 1.0",
            "distfs_task_blocked_items{task=\"test\"} 3.0",
            "distfs_task_last_success_timestamp_seconds{task=\"test\"} 1.");
  }

  @Test
  void taskThatFailsInAnyWayIsRunAgain() throws InterruptedException {
    CountDownLatch rounds = new CountDownLatch(3);
    try (TaskLane lane = new TaskRunner(() -> true, _ -> false, System::nanoTime).lane("test")) {
      lane.repeat(
          TaskSpec.onEveryServer("broken", Duration.ofMillis(1)),
          () -> {
            rounds.countDown();
            throw new InternalError("broken");
          });
      assertThat(rounds.await(20, TimeUnit.SECONDS)).isTrue();
    }
  }
}
