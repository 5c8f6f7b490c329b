package io.distfs.server.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Level;
import io.distfs.server.disk.TestDisks;
import io.distfs.server.leader.WalkRig;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.LostCopies;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How soon a server reports a replica that it lacks. */
final class InventoryTest {
  private final List<BlockId> reported = new ArrayList<>();

  private final class Leader implements LeaderClient {
    @Override
    public CompletableFuture<Void> reportBad(LostCopies replicas) {
      reported.addAll(replicas.blocks());
      return CompletableFuture.allOf();
    }

    @Override
    public CompletableFuture<Void> reportStrays(LostCopies replicas) {
      throw new AssertionError(replicas);
    }

    @Override
    public CompletableFuture<Long> appliedIndex() {
      return CompletableFuture.completedFuture(0L);
    }
  }

  @Test
  void blockCommittedAfterTheFirstPassIsFoundWithoutAWalk(@TempDir Path directory)
      throws IOException {
    try (WalkRig rig = new WalkRig(directory.resolve("state"), Level.SCALE);
        TestDisks disks = new TestDisks(directory.resolve("data"))) {
      ServerId self = new ServerId(1);
      InodeId file = rig.file(InodeId.ROOT, "file", 3 * TableWalk.PAGE);
      BlockId early = grant(rig);
      Inventory inventory =
          new Inventory(
              self, rig.context.state()::snapshot, disks.array, new Leader(), rig.clock::nanos);
      inventory.run();
      assertThat(inventory.isTaken()).isTrue();

      // The server's state may lag, and lack the newest grant.
      for (BlockId block : List.of(grant(rig), early)) {
        reported.clear();
        rig.send(
            new Mutation.WriteData(
                file,
                List.of(new Extent(0, WalkRig.BLOCK, block, 0)),
                List.of(new BlockInfo(block, WalkRig.BLOCK, 1, List.of(self, new ServerId(2)), 3)),
                rig.now()));
        rig.pass(Duration.ofSeconds(10));
        inventory.run();
        assertThat(reported).hasSizeLessThan(TableWalk.PAGE).contains(block);
      }
    }
  }

  private static BlockId grant(WalkRig rig) {
    return new BlockId(((Result.Granted) rig.send(new Mutation.GrantBlocks(1, 0))).first());
  }
}
