package io.distfs.server.trash;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.task.ManualTask;
import io.distfs.server.task.TaskRunner;
import io.distfs.server.task.TaskSpec;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.TrashChange;
import java.time.Duration;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** One item of a hundred cannot be moved or purged. */
class BlockedTrashTest {
  private final TrashScenario trash;
  private final ManualTask task;
  private final InodeId stuck;

  BlockedTrashTest() {
    trash = new TrashScenario();
    task =
        new ManualTask(
            TaskSpec.onLeader("trash", Duration.ofMillis(500)), trash.keeper, () -> trash.nanos);
    trash.keep("", 7);
    String[] files = IntStream.range(0, 100).mapToObj(i -> "f" + i).toArray(String[]::new);
    trash.make(files);
    stuck = trash.at("f37");
    trash.remove(files);
  }

  private void roundAfterAMinute() {
    trash.nanos += TaskRunner.PATIENCE.toNanos();
    trash.clockAheadSeconds += 5;
    task.round();
  }

  private void assertOneIsLeftUntilReleased(Set<InodeId> leases, String cause) {
    leases.add(stuck);
    trash.settle();
    task.round();
    assertThat(trash.tree(TrashScenario.TODAY)).hasSize(99).doesNotContainKey("f37");
    assertThat(task.findings()).isEmpty();
    roundAfterAMinute();
    task.assertFailed("task trash", "inode " + stuck, cause);

    leases.clear();
    roundAfterAMinute();
    assertThat(trash.tree(TrashScenario.TODAY)).hasSize(100);
    assertThat(task.findings()).isEmpty();
  }

  @Test
  void fileOfAnUnresponsiveMountIsSkippedAndReported() {
    assertOneIsLeftUntilReleased(trash.blocked, "unresponsive mount");
  }

  @Test
  void refusedBatchIsHalvedUntilTheFileIsIsolated() {
    assertOneIsLeftUntilReleased(trash.unreleased, "a mount is asleep");
  }

  @Test
  void refusedPurgeLeavesOnlyThatFile() {
    trash.settle();
    trash.unreleased.add(stuck);
    trash.fs.ok(new Mutation.Trash(new TrashChange.Empty(0)));
    task.round();
    assertThat(trash.tree(TrashScenario.TODAY)).containsOnlyKeys("f37");
    roundAfterAMinute();
    task.assertFailed("inode " + stuck);

    trash.unreleased.clear();
    roundAfterAMinute();
    assertThat(trash.tree(".trash")).isEmpty();
    assertThat(task.findings()).isEmpty();
  }

  @Test
  void longSweepRestsBeforeItIsRepeatedForOneFileUnlessAUserAsks() {
    trash.settle();
    trash.blocked.add(stuck);
    trash.nanosPerRead = Duration.ofSeconds(10).toNanos();
    trash.clockAheadSeconds += Duration.ofDays(9).toSeconds();
    task.round();
    trash.blocked.clear();

    roundAfterAMinute();
    assertThat(trash.tree(TrashScenario.TODAY)).containsOnlyKeys("f37");

    trash.fs.ok(new Mutation.Trash(new TrashChange.Empty(0)));
    task.round();
    assertThat(trash.tree(".trash")).isEmpty();
  }

  @Test
  void fileThatIsStillOpenIsNoProblem() {
    trash.blocked.add(stuck);
    trash.settle(stuck);
    roundAfterAMinute();
    roundAfterAMinute();
    assertThat(trash.tree(TrashScenario.TODAY)).hasSize(99);
    assertThat(task.findings()).isEmpty();
  }
}
