package io.distfs.server.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Clusters;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ServerReport;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Three servers; this one is the first, and leads. */
class MetadataRoomTest {
  private final AtomicLong nanos = new AtomicLong();
  private final ReportBoard board = new ReportBoard(nanos::get);
  private final MetadataRoom room = new MetadataRoom();

  private void report(int server, long appliedIndex, boolean full) {
    board.put(new ServerReport(new ServerId(server), 100, 0, 0, appliedIndex, 0, full));
  }

  private @Nullable ServerId heir() {
    return room.look(Clusters.ofThree(), board, new ServerId(1));
  }

  @Test
  void withoutReportsAllGoesOn() {
    assertThat(heir()).isNull();
    assertThat(room.isScarce()).isFalse();
  }

  @Test
  void leaderWithoutRoomHandsOverToTheOneThatIsFurthest() {
    report(1, 90, true);
    report(2, 80, false);
    report(3, 85, false);
    assertThat(heir()).isEqualTo(new ServerId(3));
    assertThat(room.isScarce()).isFalse();
  }

  @Test
  void whoIsSilentNeitherHasRoomNorLeads() {
    report(3, 95, false);
    nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
    report(1, 90, true);
    report(2, 80, false);
    assertThat(heir()).isNull();
    assertThat(room.isScarce()).isTrue();
  }

  @Test
  void whoHadNoTimeToReportToANewLeaderIsNotWithoutRoom() {
    nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
    board.restart();
    report(1, 90, true);
    assertThat(heir()).isNull();
    assertThat(room.isScarce()).isFalse();
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(6));
    report(1, 90, true);
    assertThat(heir()).isNull();
    assertThat(room.isScarce()).isTrue();
  }

  @Test
  void aNewLeaderNeedsNoReportsOfOthersWhereMostHaveNoRoom() {
    nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
    board.restart();
    report(1, 90, true);
    report(2, 80, true);
    assertThat(heir()).isNull();
    assertThat(room.isScarce()).isTrue();
  }

  @Test
  void silenceAloneIsNoLackOfRoom() {
    report(1, 90, false);
    nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
    assertThat(heir()).isNull();
    assertThat(room.isScarce()).isFalse();
  }

  @Test
  void otherWithoutRoomChangesNothing() {
    report(1, 90, false);
    report(2, 80, true);
    report(3, 85, false);
    assertThat(heir()).isNull();
    assertThat(room.isScarce()).isFalse();
  }

  @Test
  void metadataDoesNotGrowWhereMostHaveNoRoom() {
    report(1, 90, true);
    report(2, 80, true);
    report(3, 85, false);
    assertThat(heir()).isNull();
    assertThat(room.isScarce()).isTrue();
    report(2, 81, false);
    assertThat(heir()).isEqualTo(new ServerId(3));
    assertThat(room.isScarce()).isFalse();
  }
}
