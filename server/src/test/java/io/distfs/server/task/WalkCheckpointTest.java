package io.distfs.server.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.WalkRecord;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Walk;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class WalkCheckpointTest {
  private static final ByteString STATE = ByteString.of("state");
  private static final Mutation POSITION = new Mutation.SaveWalk(Walk.REPAIR, false, STATE);
  private static final Mutation RESULT = new Mutation.SaveWalk(Walk.REPAIR, true, STATE);

  private final List<Mutation> log = new ArrayList<>();
  private long nanos;

  private void pass(WalkRecord stored, int seconds) {
    var checkpoint =
        new WalkCheckpoint(
            Walk.REPAIR,
            stored,
            command -> CompletableFuture.completedFuture(log.add(command)),
            () -> nanos);
    for (int second = 0; second < seconds; second++) {
      nanos += TimeUnit.SECONDS.toNanos(1);
      checkpoint.advance(() -> STATE);
    }
    checkpoint.complete(() -> STATE);
  }

  @Test
  void shortPassesCommitNothing() {
    pass(WalkRecord.NONE, 29);
    pass(new WalkRecord(ByteString.EMPTY, 5, STATE), 29);

    assertThat(log).isEmpty();
  }

  @Test
  void longPassCommitsOncePerPeriodAndAtItsEnd() {
    pass(WalkRecord.NONE, 70);
    assertThat(log).containsExactly(POSITION, POSITION, RESULT);
  }

  @Test
  void continuedPassClearsThePositionHoweverShortItIs() {
    pass(new WalkRecord(STATE, 0, ByteString.EMPTY), 1);
    assertThat(log).containsExactly(RESULT);
  }
}
