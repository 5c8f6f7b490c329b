package io.distfs.integration.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What a seed makes go wrong. */
class ScenarioTest {
  private static final int SERVERS = 3;
  private static final List<Scenario> HUNDRED =
      LongStream.rangeClosed(1, 100).mapToObj(seed -> Scenario.of(seed, SERVERS)).toList();

  @Test
  void theSameSeedGivesTheSameFaults() {
    assertThat(LongStream.rangeClosed(1, 100).mapToObj(seed -> Scenario.of(seed, SERVERS)))
        .isEqualTo(HUNDRED);
  }

  @Test
  void defaultRoundHasDrainsBitRotAndDataServices() {
    Scenario round = NemesisMain.scenario(NemesisIT.DEFAULT_SEED, null);
    assertThat(round.servers()).isGreaterThan(SERVERS);
    assertThat(round.has(Fault.Kind.BIT_ROT)).isTrue();
    assertThat(round.hasDataServices()).isTrue();
  }

  @Test
  void eachKindOfFaultComesInHundredRounds() {
    Set<Fault.Kind> kinds = EnumSet.noneOf(Fault.Kind.class);
    HUNDRED.forEach(scenario -> scenario.faults().forEach(fault -> kinds.add(fault.kind())));
    assertThat(kinds).isEqualTo(EnumSet.allOf(Fault.Kind.class));
  }

  @Test
  void fifteenRoundsDamageEachMetadataFileOnALeaderAndOnAFollower() {
    for (Fault.Kind role : List.of(Fault.Kind.LEADER_METADATA, Fault.Kind.FOLLOWER_METADATA)) {
      assertThat(HUNDRED.subList(0, 15))
          .filteredOn(scenario -> scenario.has(role))
          .extracting(Scenario::metadataRot)
          .containsExactlyInAnyOrder(MetadataRot.values());
    }
  }

  @Test
  void afterALostDiskNothingElseGoesWrong() {
    for (Scenario scenario : HUNDRED) {
      List<Fault> faults = scenario.faults();
      assertThat(faults.subList(0, faults.size() - 1))
          .extracting(Fault::kind)
          .doesNotContain(Fault.Kind.NEW_DISK, Fault.Kind.OLD_FOLDER);
    }
  }

  @Test
  void someRoundsLeaveAMajorityAndSomeDoNot() {
    assertThat(HUNDRED.stream().filter(Scenario::leavesMajority).count()).isBetween(30L, 70L);
  }

  @Test
  void noServerHasTwoFaultsAtATime() {
    for (Scenario scenario : HUNDRED) {
      for (int server = 1; server <= SERVERS; server++) {
        int free = 0;
        for (Fault fault : scenario.faults()) {
          if (fault.servers().contains(server)) {
            assertThat(fault.beginMillis()).as("%s", scenario).isGreaterThan(free);
            free = fault.endMillis();
          }
        }
      }
    }
  }
}
