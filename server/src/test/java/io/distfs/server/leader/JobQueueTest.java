package io.distfs.server.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.server.maintenance.Job;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.maintenance.JobProgress;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a job gets from its queue, if it supplies only its work and its progress. */
class JobQueueTest {
  private static final JobProgress RUNNING = JobProgress.running("copying", 5).with("files", 2);

  private SoleLeader leader;
  private JobQueue queue;
  private int jobsEnded;

  @BeforeEach
  void start(@TempDir Path directory) {
    leader = new SoleLeader(directory);
    queue = new JobQueue(leader.context, "copies", () -> jobsEnded++);
  }

  @AfterEach
  void stop() {
    leader.close();
  }

  @Test
  void jobsRunInOrderAndKeepTheirSummaryAndCounts() {
    Job first = add(() -> "first");
    Job second = add(() -> "second");
    queue.runNext();
    assertThat(first.progress()).isEqualTo(JobProgress.done("first").with("files", 2));
    assertThat(second.progress()).isEqualTo(RUNNING);
    assertThat(queue.progress()).containsExactly(RUNNING);
  }

  @Test
  void operatingErrorFailsOnlyTheJob() {
    Job job =
        add(
            () -> {
              throw new FsException(Errno.EIO, "damaged");
            });
    queue.runNext();
    assertThat(job.progress()).isEqualTo(JobProgress.failed("damaged").with("files", 2));
  }

  @Test
  void unexpectedExceptionEndsTheJobAndReachesTheTask() {
    Job job =
        add(
            () -> {
              throw new IllegalStateException();
            });
    assertThatThrownBy(queue::runNext).isInstanceOf(IllegalStateException.class);
    assertThat(job.progress().state()).isEqualTo(JobProgress.State.FAILED);
    assertThat(queue.isEmpty()).isTrue();
    assertThat(jobsEnded).isOne();
  }

  @Test
  void fullQueueRefusesUntilItsJobsAreOutdated() {
    for (int i = 0; i < 16; i++) {
      Job _ = add(() -> "done");
    }
    queue.removeOutdated();
    assertThatThrownBy(() -> add(() -> "done")).hasMessageContaining("16 copies are queued");
    leader.term++;
    queue.removeOutdated();
    assertThat(queue.isEmpty()).isTrue();
  }

  @Test
  void deposedLeaderReportsNoResult() {
    Job job = add(() -> "done");
    queue.runNext();
    leader.leading = false;
    assertThatThrownBy(job::progress).hasMessageContaining("no longer leads");
  }

  private Job add(Supplier<String> work) {
    return queue.add(
        new JobQueue.Work() {
          @Override
          public String run() {
            return work.get();
          }

          @Override
          public JobProgress progress() {
            return RUNNING;
          }
        });
  }
}
