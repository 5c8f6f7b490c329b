package io.distfs.server.compaction;

import io.distfs.rules.row.ReferenceTable;
import io.distfs.server.leader.LeaderContext;
import io.distfs.server.task.Step;
import io.distfs.server.task.Task;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * The leader's task that enters the rows of an upgraded filesystem in the {@link ReferenceTable}.
 * Its position is in the state. Confined to its lane.
 *
 * @param isSpaceLow whether the space that is left for metadata must be kept for clients
 */
public record ReferenceIndexer(LeaderContext context, BooleanSupplier isSpaceLow) implements Task {
  private static final Duration SPACE_PAUSE = Duration.ofSeconds(5);

  @Override
  public Step step() {
    if (context.read(ReferenceTable::isComplete)) {
      return Step.IDLE;
    }
    if (isSpaceLow.getAsBoolean()) {
      return new Step.Waiting("a metadata disk is low on space; free space on it", SPACE_PAUSE);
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
