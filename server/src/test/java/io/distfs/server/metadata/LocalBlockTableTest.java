package io.distfs.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Level;
import io.distfs.server.leader.WalkRig;
import io.distfs.server.task.Step;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LocalBlockTableTest {
  private static final int BLOCKS = 100;

  @Test
  void sweepReadsTheGrantsOnce(@TempDir Path directory) {
    try (WalkRig rig = new WalkRig(directory, Level.SCALE)) {
      long first = ((Result.Granted) rig.send(new Mutation.GrantBlocks(BLOCKS, 0))).first();
      rig.send(new Mutation.GrantBlocks(BLOCKS, first + BLOCKS));
      List<BlockId> blocks =
          LongStream.rangeClosed(first, first + 2 * BLOCKS).mapToObj(BlockId::new).toList();
      long alone = rowsToTest(rig, blocks);
      int sessions = 20;
      for (int i = 0; i < sessions; i++) {
        var opened =
            (Result.SessionOpened)
                rig.system(new Mutation.OpenSession(new UUID(1, i), ByteString.of("other")));
        assertThat(
                SingleEntry.commit(
                        rig.context.raft(),
                        rig.now(),
                        new Command(opened.session(), 1, 1, new Mutation.GrantBlocks(1, 0)))
                    .errno())
            .isEqualTo(Errno.OK);
      }

      assertThat(rowsToTest(rig, blocks)).isLessThan(alone + 2L * sessions);
    }
  }

  private static long rowsToTest(WalkRig rig, List<BlockId> blocks) {
    return rig.round(
        () -> {
          new LocalBlockTable(rig.context.state(), new ServerId(1))
              .withRubbishTest(
                  isGarbage ->
                      assertThat(blocks.stream().filter(isGarbage))
                          .containsExactlyElementsOf(blocks.subList(0, BLOCKS)));
          return Step.IDLE;
        });
  }
}
