package io.distfs.mount.direct;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class UnansweredLookupsTest {
  private static final InodeId FOLDER = new InodeId(7);

  private final AtomicLong nanos = new AtomicLong();
  private final UnansweredLookups unanswered = new UnansweredLookups(nanos::get);

  @Test
  void whoHasWaitedForTheNameDoesNotWaitForTheAttributesToo() {
    unanswered.add(FOLDER);
    assertThatCode(() -> unanswered.requireAnswered(new InodeId(8))).doesNotThrowAnyException();
    assertThatThrownBy(() -> unanswered.requireAnswered(FOLDER))
        .isInstanceOf(FsException.class)
        .hasMessageContaining("no server has responded");
    assertThatCode(() -> unanswered.requireAnswered(FOLDER)).doesNotThrowAnyException();
  }

  @Test
  void whoAsksLaterIsAnswered() {
    unanswered.add(FOLDER);
    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
    assertThatCode(() -> unanswered.requireAnswered(FOLDER)).doesNotThrowAnyException();
  }
}
