package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.check.Verifier;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.rules.row.Members;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The state of a cluster that goes on as another, with one of its servers. */
class RenewalTest {
  private static final ClusterId NEXT = new ClusterId(new UUID(7, 7));
  private static final ServerId LEFT = new ServerId(2);

  private final ClusterMap old = Clusters.ofThree();
  private final Scenario scenario = new Scenario();

  private ServerInfo server(int id) {
    return Objects.requireNonNull(old.server(new ServerId(id)));
  }

  private StateFacts renewed() {
    Renewal.renew(scenario.store(), NEXT, server(LEFT.value()));
    return new StateFacts(scenario.store());
  }

  private void seat(int id) {
    Outcome seated = scenario.system(new Mutation.SeatServer(new ServerId(id)));
    assertThat(seated.errno()).isEqualTo(Errno.OK);
    assertThat(Verifier.problems(scenario.store())).isEmpty();
  }

  @Test
  void theOtherServersHaveTheirPlacesStillAndTheOldClusterIsRemembered() {
    scenario.ok(scenario.make(InodeId.ROOT, "file", FileType.REGULAR, 0644));
    StateFacts facts = renewed();
    assertThat(Verifier.problems(scenario.store())).isEmpty();
    assertThat(facts.clusterMap().cluster()).isEqualTo(NEXT);
    assertThat(facts.clusterMap().servers()).containsExactly(server(2));
    assertThat(facts.formerClusters()).containsExactly(old.cluster());
    assertThat(facts.members().waiting())
        .extracting(Members.Waiting::server)
        .containsExactly(server(1), server(3));
  }

  @Test
  void whatAServerOnItsWayBackHasIsNotLost() {
    InodeId file = scenario.create(InodeId.ROOT, "file");
    BlockInfo all = scenario.block(100);
    BlockInfo there = new BlockInfo(all.block(), 100, 77, List.of(new ServerId(3)), 3);
    scenario.ok(Scenario.write(file, List.of(Scenario.extent(0, 100, there, 0)), there));
    StateFacts _ = renewed();
    assertThat(Verifier.problems(scenario.store())).isEmpty();
  }

  @Test
  void aServerComesBackToItsPlace() {
    StateFacts facts = renewed();
    seat(3);
    assertThat(facts.clusterMap().servers()).containsExactly(server(2), server(3));
    assertThat(facts.members().waiting()).hasSize(1);
  }

  @Test
  void aNewServerTakesThePlaceOfOneThatDoesNotComeBack() {
    StateFacts facts = renewed();
    Outcome admitted =
        scenario.system(new Mutation.AdmitServer(new UUID(1, 2), server(1).address()));
    assertThat(admitted.result()).isEqualTo(new Result.Granted(4, 1));
    assertThat(facts.members().waiting(new ServerId(1))).isNull();
    seat(4);
    assertThat(facts.clusterMap().servers())
        .extracting(ServerInfo::id)
        .containsExactly(LEFT, new ServerId(4));
  }

  /** Else whoever joins would take its own empty state for this one. */
  @Test
  void aStateWithoutAnEntryCountsAsOneWith() {
    InMemoryMetaStore empty = new InMemoryMetaStore();
    Genesis.format(empty, old);
    Renewal.renew(empty, NEXT, server(2));
    assertThat(new StateFacts(empty).appliedIndex()).isOne();
  }

  @Test
  void aClusterThatIsRecoveredTwiceRemembersBoth() {
    StateFacts facts = renewed();
    ClusterId third = new ClusterId(new UUID(8, 8));
    Renewal.renew(scenario.store(), third, server(2));
    assertThat(facts.formerClusters()).isEqualTo(List.of(old.cluster(), NEXT));
    assertThat(facts.members().waiting()).hasSize(2);
  }
}
