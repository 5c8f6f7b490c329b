package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.StoreTable;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.StorageChange;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.Store;
import io.distfs.shared.store.StoreAccess;
import io.distfs.shared.store.StoreCredentials;
import java.util.List;
import org.junit.jupiter.api.Test;

/** As {@link RareCommandsTest}, for level 15. */
final class RareCommandsOfLevel15Test {
  private static final StorageClass.InStore COLD = new StorageClass.InStore("cold");

  private final Scenario scenario = new Scenario();

  RareCommandsOfLevel15Test() {
    scenario.system(new Mutation.RaiseLevel(Level.RESILIENCE));
    var access = new StoreAccess("http://h", "r", "b", false, "", new StoreCredentials("a", "s"));
    var key = new ClusterKey(ByteString.of("k".repeat(ClusterKey.BYTES)));
    commit(new StoreChange.Put(new Store(COLD, access, "p"), key));
  }

  private Outcome commit(StorageChange change) {
    Outcome outcome = scenario.system(new Mutation.Storage(change));
    assertThat(outcome.errno()).as("%s", change).isEqualTo(Errno.OK);
    return outcome;
  }

  @Test
  void scrubOfAStoreRecordsItsTime() {
    commit(new StoreChange.Scrubbed(COLD));

    assertThat(new StoreTable(scenario.store()).require(COLD).scrubbedSeconds())
        .isEqualTo(new StateFacts(scenario.store()).lastTime().seconds());
  }

  @Test
  void objectIsMarkedAsBadAndAsGoodAgain() {
    BlockInfo block = scenario.writeBlock(scenario.create(InodeId.ROOT, "file"), 0, 5000);
    long ticket = Scenario.granted(commit(new StorageChange.GrantMoves()).result());
    var object = new ObjectId(Clusters.ofThree().cluster(), block.block(), ticket, 7);
    var stored = new Location.Stored(COLD, object, false);
    var move = new StorageChange.Move(block.at(stored, List.of()), 0, true);
    commit(new StorageChange.MoveBlocks(ticket, ticket + 1, List.of(move)));

    for (Location.Stored found : List.of(stored.marked(true), stored)) {
      commit(new StoreChange.Mark(found));
      assertThat(new StateFacts(scenario.store()).block(block.block()))
          .isEqualTo(block.at(found, List.of()));
    }
    assertThat(scenario.problems()).isEmpty();
  }
}
