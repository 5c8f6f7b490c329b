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
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.StorageChange;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.Store;
import io.distfs.shared.store.StoreAccess;
import io.distfs.shared.store.StoreCredentials;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An object may be deleted only if it is this cluster's, and no row can ever reference it. */
class StoreRuleTest {
  private static final StorageClass.InStore COLD = new StorageClass.InStore("cold-2");
  private static final Store STORE =
      new Store(
          COLD,
          new StoreAccess("http://h", "r", "b", false, "", new StoreCredentials("a", "s3cret")),
          "p");

  private final Scenario scenario = new Scenario();
  private final StoreTable table = new StoreTable(scenario.store());
  private final InodeId file = scenario.create(InodeId.ROOT, "f");
  private final BlockInfo block = scenario.writeBlock(file, 0, 5000);
  private long ticket;

  @BeforeEach
  void enable() {
    scenario.system(new Mutation.RaiseLevel(Level.RESILIENCE));
    scenario.refused(Errno.ENODEV, setClass(COLD));
    send(put("k"));
    ticket = Scenario.granted(send(new StorageChange.GrantMoves()).result());
  }

  @AfterEach
  void stateIsSound() {
    assertThat(scenario.problems()).isEmpty();
  }

  private static StoreChange.Put put(String letter) {
    return new StoreChange.Put(
        STORE, new ClusterKey(ByteString.of(letter.repeat(ClusterKey.BYTES))));
  }

  private static Mutation setClass(StorageClass wanted) {
    return new Mutation.ChangeSettings(
        SettingsOwner.of(InodeId.ROOT), Map.of(Setting.CLASS, wanted.number()));
  }

  private Outcome send(StorageChange change) {
    return scenario.system(new Mutation.Storage(change));
  }

  private ObjectId object(long itsTicket) {
    return new ObjectId(Clusters.ofThree().cluster(), block.block(), itsTicket, 7);
  }

  private Errno move() {
    BlockInfo target = block.at(new Location.Stored(COLD, object(ticket), false), List.of());
    return send(new StorageChange.MoveBlocks(
            ticket, ticket + 2, List.of(new StorageChange.Move(target, 0, true))))
        .errno();
  }

  @Test
  void onlyAClosedAndUnreferencedTicketIsLeaked() {
    move();
    assertThat(
            Stream.of(ticket, ticket + 1, ticket + 2, Long.MAX_VALUE)
                .filter(each -> table.isLeaked(COLD, object(each))))
        .containsExactly(ticket + 1);
  }

  @Test
  void anUpdateKeepsTheKeyAndEndsMovesInFlight() {
    send(put("x"));
    assertThat(move()).isEqualTo(Errno.ESTALE);
    assertThat(table.key()).isEqualTo(put("k").key());
    assertThat(put("k").toString()).doesNotContain("s3cret", "kkk", "6b6b");
  }

  @Test
  void aStoreIsRemovedOnlyWithoutBlocksDeletionsAndSettings() {
    StoreChange remove = new StoreChange.Remove(COLD);
    move();
    assertThat(send(remove).errno()).isEqualTo(Errno.EBUSY);
    scenario.ok(new Mutation.PunchHole(file, 0, 5000, Timestamp.EPOCH));
    assertThat(table.isLeaked(COLD, object(ticket))).as("in its grace period").isFalse();
    assertThat(send(remove).errno()).isEqualTo(Errno.EBUSY);
    send(new StoreChange.Dequeue(COLD, List.of(ticket)));
    scenario.ok(setClass(COLD));
    assertThat(send(remove).errno()).isEqualTo(Errno.EBUSY);
    scenario.ok(setClass(StorageClass.REPLICAS));
    assertThat(send(remove).errno()).isEqualTo(Errno.OK);
  }

  @Test
  void aRecoveredClusterOwnsInheritedObjectsOnlyOnceItAdoptsThem() {
    move();
    Renewal.renew(
        scenario.store(), new ClusterId(new UUID(8, 8)), Clusters.ofThree().servers().getFirst());
    assertThat(table.isLeaked(COLD, object(ticket - 1))).isFalse();

    long index = new StateFacts(scenario.store()).appliedIndex() + 1;
    new Namespace(scenario.store())
        .apply(
            index,
            scenario.now(),
            List.of(Command.system(new Mutation.Storage(new StoreChange.Adopt(COLD)))));
    assertThat(table.isLeaked(COLD, object(ticket - 1))).isTrue();
    assertThat(table.isLeaked(COLD, object(ticket + 1)))
        .as("newer than the recovered row")
        .isFalse();
    assertThat(table.isLeaked(COLD, object(ticket))).isFalse();
  }

  @Test
  void onlyAnAdoptedObjectIsLinkedToABlockThatTheRecoveryHasUnmoved() {
    scenario.system(new Mutation.RaiseLevel(Level.SCALE));
    send(new StorageChange.GrantMoves()); // closes the ticket
    Renewal.renew(
        scenario.store(), new ClusterId(new UUID(8, 8)), Clusters.ofThree().servers().getFirst());
    StateFacts facts = new StateFacts(scenario.store());
    var relink =
        new StoreChange.Relink(
            new Location.Stored(COLD, object(ticket), false),
            facts.rowsAfter(new BlockId(0), 1).getFirst().version());
    List<Boolean> linked = new ArrayList<>();

    for (StoreChange change :
        List.of(
            relink,
            new StoreChange.Adopt(COLD),
            new StoreChange.Relink(relink.found(), 99),
            relink)) {
      new Namespace(scenario.store())
          .apply(
              facts.appliedIndex() + 1,
              scenario.now(),
              List.of(Command.system(new Mutation.Storage(change))));
      linked.add(table.isReferenced(object(ticket)));
    }

    assertThat(linked).containsExactly(false, false, false, true);
  }
}
