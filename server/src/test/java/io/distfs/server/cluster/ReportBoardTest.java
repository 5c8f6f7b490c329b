package io.distfs.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Clusters;
import io.distfs.rules.query.Space;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Program;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.StateSum;
import io.distfs.shared.message.StoreReport;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ReportBoardTest {
  private static final long SECOND = 1_000_000_000L;

  private long now = 5 * SECOND;
  private final ReportBoard board = new ReportBoard(() -> now);

  private static ServerReport report(int server, long totalBytes, long usedBytes) {
    return new ServerReport(new ServerId(server), totalBytes, usedBytes, 1, 1, 0, false);
  }

  @Test
  void spaceIsThatOfTheServersAlive() {
    assertThat(board.space(2)).isEqualTo(new Space(0, 0));
    board.put(report(1, 1000, 100));
    now += 3 * SECOND;
    board.put(report(2, 1000, 300));
    assertThat(board.space(2)).as("a write needs both").isEqualTo(new Space(1000, 700));
    assertThat(board.reportedNanos()).isEqualTo(5 * SECOND);
    now += 3 * SECOND;
    assertThat(board.space(2))
        .as("one copy on the one that is left")
        .isEqualTo(new Space(1000, 700));
    assertThat(board.reportedNanos()).isEqualTo(8 * SECOND);
  }

  @Test
  void spaceIsProvenOnlyWithEveryServerAndDisk() {
    ClusterMap map = Clusters.ofThree();
    IntStream.rangeClosed(1, 3).forEach(server -> board.put(report(server, 1000, 990)));
    assertThat(board.provenSpace(map).totalBytes()).isPositive();

    board.put(report(3, 100, 99).withStore(new StoreReport(1, "", true, 0, 0).lackingDisk()));
    assertThat(board.provenSpace(map)).as("a missing disk").isEqualTo(new Space(0, 0));

    board.put(report(3, 1000, 990));
    now += 60 * SECOND;
    IntStream.rangeClosed(1, 2).forEach(server -> board.put(report(server, 1000, 990)));
    assertThat(board.provenSpace(map)).as("a silent server").isEqualTo(new Space(0, 0));
  }

  @Test
  void whoHasLeftTheClusterIsForgotten() {
    board.put(report(1, 1000, 100));
    board.put(report(4, 1000, 100));
    board.keepOnly(Clusters.ofThree());
    assertThat(board.members())
        .extracting(member -> member.report().server())
        .containsExactly(new ServerId(1));
  }

  @Test
  void whoStillOpensItsBlockFilesIsNotTakenForFull() {
    board.put(report(1, 0, 0).withOpening(true));
    assertThat(board.space(2))
        .as("nothing is known, so nothing refused")
        .isEqualTo(new Space(0, 0));
    board.put(report(2, 1000, 300));
    assertThat(board.space(2)).isEqualTo(new Space(1000, 700));
  }

  @Test
  void aMachineThatStoodStillGoesByWhatItKnew() {
    board.put(report(1, 1000, 100));
    now += 70 * SECOND;
    assertThat(board.space(1)).isEqualTo(new Space(1000, 900));
    assertThat(board.reportedNanos()).isEqualTo(5 * SECOND);
  }

  @Test
  void leaderJudgesWhenAllHaveReportedOrHadTheTimeTo() {
    ClusterMap map = Clusters.ofThree();
    now += 60 * SECOND;
    board.restart();
    board.put(report(1, 1000, 100));
    board.put(report(2, 1000, 100));
    assertThat(board.isComplete(map)).isFalse();
    now += 4 * SECOND;
    board.put(report(3, 1000, 100));
    assertThat(board.isComplete(map)).isTrue();

    now += SECOND;
    board.restart();
    assertThat(board.isComplete(map)).as("by what a former leadership heard").isFalse();
    now += 6 * SECOND;
    assertThat(board.isComplete(map)).isTrue();
  }

  @Test
  void timeUnderAnotherLeaderDoesNotCountAsSilence() {
    board.put(report(1, 1000, 100));
    now += 600 * SECOND;
    board.put(report(2, 1000, 100));
    board.restart();

    assertThat(board.members())
        .extracting(each -> each.report().server().value())
        .containsExactly(2);
  }

  private static ServerReport summed(int server, long index, long hash) {
    return report(server, 100, 0).withProgram(Program.FIRST, new StateSum(index, hash));
  }

  @Test
  void newestSumOfAMajorityIsAgreedOn() {
    ClusterMap map =
        Formatter.newCluster(
            List.of(new HostPort("a", 1), new HostPort("b", 1), new HostPort("c", 1)),
            0,
            Instant.EPOCH);
    ReportBoard board = new ReportBoard(() -> 0);
    board.put(summed(1, 10, 7));
    assertThat(board.agreed(map)).as("one of three").isNull();
    board.put(summed(2, 10, 8));
    assertThat(board.agreed(map)).as("two that differ").isNull();
    board.put(summed(3, 10, 8));
    assertThat(board.agreed(map)).isEqualTo(new StateSum(10, 8));
    board.put(summed(3, 20, 9));
    assertThat(board.agreed(map)).as("the others are not that far").isNull();
  }

  @Test
  void spaceThatNoWriteCanReachIsNotFree() {
    IntStream.rangeClosed(1, 3).forEach(server -> board.put(report(server, 900, 890)));
    board.put(report(4, 900, 0));
    assertThat(board.space(3)).isEqualTo(new Space(1200, 30));
  }

  @Test
  void drainingServerAddsNoSpaceAndItsDataNeedsSome() {
    IntStream.rangeClosed(1, 4).forEach(server -> board.put(report(server, 900, 300)));
    board.setRoles(new ServerRoles(Set.of(), Set.of(new ServerId(4))));
    assertThat(board.space(3)).isEqualTo(new Space(900, 500));
  }

  @Test
  void onlyVotersCountTowardsAnAgreement() {
    board.setRoles(new ServerRoles(Set.of(new ServerId(2), new ServerId(3)), Set.of()));
    board.put(summed(1, 10, 7));
    board.put(summed(2, 20, 8));
    assertThat(board.agreed(Clusters.ofThree())).isEqualTo(new StateSum(10, 7));
  }
}
