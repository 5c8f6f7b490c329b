package io.distfs.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.maintenance.JobProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Waiting for a job, with a clock that advances a second at each poll. */
class JobWatchTest {
  private final List<String> lines = new ArrayList<>();
  private int second;

  private JobWatch watch(boolean hasAdminSocket, Supplier<JobProgress> poll) {
    return new JobWatch(
        poll, () -> hasAdminSocket, () -> second * 1_000_000_000L, () -> second++, lines::add);
  }

  private static JobProgress noLeader() {
    throw new FsException(Errno.EHOSTDOWN, "no leader");
  }

  @Test
  void waitSurvivesElections() {
    JobProgress done = JobProgress.done("all well");
    assertThat(watch(true, () -> second < 100 ? noLeader() : done).await(null)).isEqualTo(done);
    assertThat(lines).contains("waiting for the leader: no leader");
  }

  @Test
  void machineWithoutAdminSocketFailsAtOnce() {
    assertThatThrownBy(() -> watch(false, JobWatchTest::noLeader).await(null))
        .isInstanceOf(FsException.class);
    assertThat(second).isZero();
  }

  @Test
  void timeoutFailsAndKeepsTheCounts() {
    JobProgress result =
        watch(true, () -> JobProgress.running("reading", 50 - second).with("read", second))
            .await(Duration.ofSeconds(5));
    assertThat(result.state()).isEqualTo(JobProgress.State.FAILED);
    assertThat(result.detail()).isEqualTo("timed out after 5s: reading");
    assertThat(result.counts()).containsEntry("read", 5L);
    assertThat(lines.getFirst()).endsWith("to go, about 48 s");
  }
}
