package io.distfs.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.ServerState;
import io.distfs.rules.row.ServerStates;
import io.distfs.shared.id.ServerId;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class DeparturesTest {
  private static final ServerId LEADER = new ServerId(1);

  private static Set<ServerId> ids(int... numbers) {
    return Arrays.stream(numbers).mapToObj(ServerId::new).collect(Collectors.toSet());
  }

  private static ServerStates states(ServerState state, int... servers) {
    return new ServerStates(ids(servers).stream().collect(Collectors.toMap(id -> id, _ -> state)));
  }

  private static ServerStates out(int... servers) {
    return states(ServerState.NORMAL.withOut(true), servers);
  }

  private static Membership.Step voters(int... numbers) {
    return new Membership.Step.Vote(Set.of(), ids(numbers));
  }

  @Test
  void outServersLoseTheirVotesOnlyIfAnOddNumberOfAtLeastThreeRemains() {
    assertThat(Departures.next(out(3), ids(1, 2, 3), ids(1, 2), LEADER)).isNull();
    assertThat(Departures.next(out(4), ids(1, 2, 3, 4), ids(1, 2, 3), LEADER))
        .isEqualTo(voters(1, 2, 3));
    assertThat(Departures.next(out(5), ids(1, 2, 3, 4, 5), ids(1, 2, 3, 4), LEADER)).isNull();
    assertThat(Departures.next(out(4, 5), ids(1, 2, 3, 4, 5), ids(1, 2, 3), LEADER))
        .isEqualTo(voters(1, 2, 3));
  }

  @Test
  void outServerThatRespondsKeepsItsVote() {
    assertThat(Departures.next(out(4), ids(1, 2, 3, 4), ids(1, 2, 3, 4), LEADER)).isNull();
  }

  @Test
  void leavingLeaderHandsOverThenLosesItsVoteThenIsRetired() {
    ServerStates leaving = states(ServerState.NORMAL.asLeaving(), 1);
    ServerId heir = new ServerId(3);
    assertThat(Departures.next(leaving, ids(1, 2, 3, 4), ids(1, 3, 4), LEADER))
        .isEqualTo(new Membership.Step.HandOver(heir));
    assertThat(Departures.next(leaving, ids(1, 2, 3, 4), ids(1, 3, 4), heir))
        .isEqualTo(voters(2, 3, 4));
    assertThat(Departures.next(leaving, ids(2, 3, 4), ids(1, 3, 4), heir))
        .isEqualTo(new Membership.Step.Retire(LEADER));
  }

  @Test
  void leavingServerKeepsItsVoteWhileTheOthersAreNoMajority() {
    assertThat(
            Departures.next(
                states(ServerState.NORMAL.asLeaving(), 3), ids(1, 2, 3), ids(1, 3), LEADER))
        .isNull();
  }
}
