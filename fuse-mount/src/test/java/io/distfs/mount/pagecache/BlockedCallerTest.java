package io.distfs.mount.pagecache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.mount.adapter.KilledCallers;
import io.distfs.mount.pagecache.PageCallers.Progress;
import io.distfs.mount.pagecache.PageCallers.Sleep;
import io.distfs.mount.pagecache.PageCallers.State;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BlockedCallerTest {
  @ParameterizedTest
  @CsvSource({
    "folio_wait_bit_common, ON_A_PAGE",
    "wait_on_page_bit_common, ON_A_PAGE",
    "request_wait_answer, ON_A_RESPONSE",
    "__fuse_simple_request, ON_A_RESPONSE",
    "0, UNKNOWN",
    "hrtimer_nanosleep, UNKNOWN"
  })
  void theFunctionInWhichAThreadSleepsTellsWhatItWaitsFor(String function, Sleep expected) {
    assertThat(BlockedCaller.sleepIn(function)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"folio_wait_bit_common, BLOCKED", "0, BLOCKED", "d_alloc_parallel, IDLE"})
  void aThreadThatWaitsForAnotherLockIsNotBlockedByAPage(String function, State expected) {
    assertThat(BlockedCaller.uninterruptibleIn(function)).isEqualTo(expected);
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aCallerThatIsStuckInExecIsInspectedWithinABound(@TempDir Path task)
      throws IOException, InterruptedException {
    Files.writeString(task.resolve("status"), "Name:\tState: R\nState:\tD (disk sleep)\n");
    Files.writeString(task.resolve("schedstat"), "5000 0 1\n");
    List<String> guarded = List.of("stat", "wchan", "syscall");
    for (String name : guarded) {
      assertThat(new ProcessBuilder("mkfifo", task.resolve(name).toString()).start().waitFor())
          .isZero();
    }

    try (KilledCallers killed = new KilledCallers((_, _) -> {})) {
      BlockedCaller callers = new BlockedCaller(killed, _ -> new ProcessFiles(task));
      assertThat(callers.progressOf(7)).isEqualTo(new Progress(State.BLOCKED, 5000));
      assertThat(callers.sleepOf(7)).isEqualTo(Sleep.UNKNOWN);
      assertThat(callers.mayBeFaulting(7, InodeId.ROOT)).isTrue();
    } finally {
      for (String name : guarded) {
        new RandomAccessFile(task.resolve(name).toFile(), "rw").close(); // frees its reader
      }
    }
  }
}
