package io.distfs.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WaitQueueTest {
  private final WaitQueue<String> queue = new WaitQueue<>(3);
  private final List<String> tried = new ArrayList<>();

  @Test
  void aBlockedRequestHoldsUpOnlyItsOwnLane() {
    queue.add(1, "blocked");
    queue.add(1, "behind it");
    queue.add(2, "other");

    queue.retry(request -> tried.add(request) && !request.equals("blocked"));

    assertThat(tried).containsExactly("blocked", "other");
    assertThat(queue.takeIf(_ -> true)).containsExactly("blocked", "behind it");
    assertThat(queue.isEmpty()).isTrue();
  }

  @Test
  void aRequestThatArrivesDuringARetryFollowsInTheSameRound() {
    queue.add(1, "first");

    queue.retry(
        request -> {
          if (request.equals("first")) {
            assertThat(queue.hasLane(1)).isTrue();
            assertThat(queue.add(1, "second")).isEqualTo(2);
          }
          return tried.add(request);
        });

    assertThat(tried).containsExactly("first", "second");
    assertThat(queue.hasLane(1)).isFalse();
  }

  /** It would get two responses. */
  @Test
  void theRequestThatIsBeingRetriedCannotBeTaken() {
    queue.addInOwnLane("retried");
    queue.addInOwnLane("waiting");

    queue.retry(
        _ -> {
          assertThat(queue.takeIf(_ -> true)).containsExactly("waiting");
          return false;
        });

    assertThat(queue.takeIf(_ -> true)).containsExactly("retried");
  }

  @Test
  void aFullQueueRefusesUntilARequestLeaves() {
    List.of("a", "b", "c").forEach(request -> queue.add(1, request));
    assertThat(queue.add(2, "d")).isEqualTo(WaitQueue.FULL);

    assertThat(queue.poll(1)).isEqualTo("a");
    assertThat(queue.add(2, "d")).isEqualTo(1);
  }
}
