package io.distfs.server.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ChoresTest {
  @Test
  void choreThatFailsInAnyWayIsDoneAgain() throws InterruptedException {
    CountDownLatch rounds = new CountDownLatch(3);
    try (Chores chores = new Chores("test")) {
      chores.every(
          Duration.ofMillis(1),
          "a broken chore",
          () -> {
            rounds.countDown();
            throw new InternalError("broken");
          });
      assertThat(rounds.await(20, TimeUnit.SECONDS)).isTrue();
    }
  }
}
