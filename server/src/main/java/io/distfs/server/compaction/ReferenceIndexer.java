package io.distfs.server.compaction;

import io.distfs.rules.row.ReferenceTable;
import io.distfs.server.leader.LeaderContext;
import io.distfs.server.task.Step;
import io.distfs.server.task.Task;
import io.distfs.shared.error.FsException;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The leader's task that enters the rows of an upgraded filesystem in the {@link ReferenceTable}.
 * Its position is in the state. Confined to its lane.
 *
 * @param isSpaceLow whether the space that is left for metadata must be kept for clients
 */
public record ReferenceIndexer(LeaderContext context, BooleanSupplier isSpaceLow) implements Task {
  /** Of the task and its activity. */
  public static final String NAME = "index-references";

  private static final String SPACE_LOW = "a metadata disk is nearly full; free space on it";
  private static final Duration SPACE_PAUSE = Duration.ofSeconds(5);

  /** The line for {@code distfs status}, until the index is complete. Thread-safe. */
  public List<Activity> activities() {
    if (context.read(ReferenceTable::isComplete)) {
      return List.of();
    }
    String state = isSpaceLow.getAsBoolean() ? "paused: " + SPACE_LOW : "building";
    String detail =
        "storage classes and background compaction wait for the reference index (" + state + ")";
    return List.of(new Activity(NAME, detail, 0, -1, false));
  }

  @Override
  public Step step() {
    if (context.read(ReferenceTable::isComplete)) {
      return Step.IDLE;
    }
    if (isSpaceLow.getAsBoolean()) {
      return new Step.Waiting(SPACE_LOW, SPACE_PAUSE);
    }
    long began = Scheduler.current().nanos();
    Result _ =
        context.commit(
            new Mutation.IndexReferences(),
            errno -> new FsException(errno, "the indexing of block references was refused"));
    context.rest(Scheduler.current().nanos() - began); // clients wait for the same apply thread
    return Step.MORE;
  }
}
