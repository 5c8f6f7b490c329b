package io.distfs.server.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetrySetTest {
  private final List<Integer> batch = IntStream.range(0, 256).boxed().toList();
  private final List<Integer> committed = new ArrayList<>();
  private long now;
  private int refusals;
  private final RetrySet<Integer> retries = new RetrySet<>("item", () -> now);

  private boolean commit(Predicate<Integer> isRefused, Errno errno) {
    committed.clear();
    refusals = 0;
    return retries.commit(
        batch,
        item -> item,
        items -> {
          if (items.stream().anyMatch(isRefused)) {
            refusals++;
            throw new FsException(errno, "no");
          }
          committed.addAll(items);
        });
  }

  @Test
  void refusedItemIsIsolatedThenRestsThenIsTriedAlone() {
    assertThat(commit(item -> item == 77, Errno.EBUSY)).isFalse();
    assertThat(committed).hasSize(255).isSorted();
    assertThat(refusals).isEqualTo(9);

    assertThat(commit(item -> item == 77, Errno.EBUSY)).isFalse();
    assertThat(refusals).isZero();

    now += TimeUnit.SECONDS.toNanos(5);
    assertThat(commit(item -> item == 77, Errno.EBUSY)).isFalse();
    assertThat(committed).hasSize(255).isSorted();
    assertThat(refusals).isOne();
    assertThat(retries.oldest()).isEqualTo(new Blocked("item 77", "no", 0, 1));

    now += TimeUnit.SECONDS.toNanos(10);
    assertThat(commit(_ -> false, Errno.EBUSY)).isTrue();
    assertThat(retries.oldest()).isNull();
  }

  @Test
  void manyRefusedItemsCostABoundedNumberOfAttemptsAndStarveNoOther() {
    batch.subList(0, 200).forEach(item -> retries.refuse(item, "no"));
    now += TimeUnit.MINUTES.toNanos(1);
    commit(item -> item < 200, Errno.EBUSY);
    assertThat(refusals).isEqualTo(RetrySet.REFUSALS_MAX);
    assertThat(committed).isEqualTo(batch.subList(200, 256));
  }

  @Test
  void expectedFailureIsBlamedOnNoItem() {
    assertThatThrownBy(() -> commit(_ -> true, Errno.EAGAIN)).isInstanceOf(FsException.class);
    assertThat(refusals).isOne();
    assertThat(retries.oldest()).isNull();
  }

  @Test
  void setIsBoundedAndDropsWhatAPassDoesNotMeet() {
    IntStream.range(0, RetrySet.ITEMS_MAX).forEach(item -> retries.note(item, "no"));
    assertThat(retries.refuse(-1, "no")).isFalse();
    retries.endPass();
    retries.note(5, "still");
    retries.endPass();
    assertThat(retries.oldest()).isEqualTo(new Blocked("item 5", "still", 0, 1));
  }
}
