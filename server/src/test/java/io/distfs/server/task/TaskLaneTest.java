package io.distfs.server.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Dormant tasks, measured in rounds of a task that keeps its period on the same lane. */
class TaskLaneTest {
  private static final Duration PERIOD = Duration.ofMillis(1);
  private static final int ROUNDS = 100;

  private final AtomicLong now = new AtomicLong();
  private final TaskRunner runner = new TaskRunner(() -> true, _ -> false, now::get);
  private final TaskLane lane = runner.lane("test");
  private final AtomicInteger reference = new AtomicInteger();
  private final AtomicInteger rounds = new AtomicInteger();
  private final AtomicBoolean hasWork = new AtomicBoolean();

  @BeforeEach
  void start() {
    lane.repeat(TaskSpec.onEveryServer("reference", PERIOD), reference::incrementAndGet);
    lane.repeat(
        TaskSpec.onEveryServer("sleeper", PERIOD).dormantUnless(hasWork::get),
        rounds::incrementAndGet);
  }

  @AfterEach
  void stop() {
    lane.close();
  }

  @Test
  void aTaskIsDormantFromWhenTheServerIdlesUntilItWakes() {
    for (int cycle = 0; cycle < 2; cycle++) {
      assertThat(shareOfRounds()).isBetween(0.5, 1.5);
      now.addAndGet(TaskRunner.IDLE_AFTER.toNanos());
      assertThat(shareOfRounds()).isLessThan(0.1);
      runner.wake();
    }
  }

  @Test
  void aDormantTaskFindsWorkThatNothingAnnounces() {
    now.addAndGet(TaskRunner.IDLE_AFTER.toNanos());
    assertThat(shareOfRounds()).isLessThan(0.1);
    int before = rounds.get();

    hasWork.set(true);

    await().until(() -> rounds.get() > before);
    assertThat(shareOfRounds()).isBetween(0.5, 1.5);
  }

  private double shareOfRounds() {
    int before = rounds.get();
    int referenceBefore = reference.get();
    await().until(() -> reference.get() >= referenceBefore + ROUNDS);
    return (double) (rounds.get() - before) / (reference.get() - referenceBefore);
  }
}
