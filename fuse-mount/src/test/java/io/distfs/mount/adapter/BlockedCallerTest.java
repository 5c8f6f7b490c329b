package io.distfs.mount.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.mount.adapter.PageCallers.Sleep;
import io.distfs.mount.adapter.PageCallers.State;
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
}
