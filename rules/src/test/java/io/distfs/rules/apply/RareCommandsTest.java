package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Level;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * Commands up to level 6 that no other test of the rules applies. {@code scripts/record-log} runs
 * this inside released versions too.
 */
final class RareCommandsTest {
  private static final ServerId ONE = new ServerId(1);

  private final Scenario scenario = new Scenario();

  RareCommandsTest() {
    scenario.system(new Mutation.RaiseLevel(Level.LEASES));
  }

  @Test
  void movedServerHasItsNewAddress() {
    HostPort address = new HostPort("127.0.0.1", 7999);
    scenario.system(new Mutation.Members(new MemberChange.Move(ONE, address)));
    assertThat(Objects.requireNonNull(scenario.namespace().clusterMap().server(ONE)).address())
        .isEqualTo(address);
  }

  @Test
  void placedBlockListsItsNewServers() {
    InodeId file = scenario.create(InodeId.ROOT, "file");
    BlockInfo block = scenario.writeBlock(file, 0, 100);
    List<ServerId> fewer = block.servers().subList(0, 2);
    scenario.system(
        new Mutation.PlaceBlocks(
            List.of(new Mutation.Placement(block.block(), block.servers(), fewer))));
    assertThat(scenario.map(file).blocks()).map(BlockInfo::servers).containsExactly(fewer);
  }

  @Test
  void keyOfAMountIsAddedOnce() {
    Mutation add =
        new Mutation.Access(
            new AccessChange.AddMount(new KeyId(ByteString.wrap(new byte[32])), "m"));
    Outcome first = scenario.system(add);
    assertThat(first.errno()).isEqualTo(Errno.OK);
    assertThat(scenario.system(add)).isEqualTo(first);
  }

  @Test
  void sessionTakesLeases() {
    scenario.system(new Mutation.TakeLeases(scenario.session()));
    assertThat(new StateFacts(scenario.store()).takesLeases(scenario.session())).isTrue();
  }

  @Test
  void deferredCommandChangesNothing() {
    scenario.refused(Errno.EAGAIN, new Mutation.NotYet());
  }
}
