package io.distfs.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FairQueueTest {
  private static final int CAPACITY = 1 << 20;

  private final FairQueue<String> queue = new FairQueue<>(CAPACITY);

  private boolean offer(String sender, int weight) {
    return queue.offer(sender, sender, weight, weight);
  }

  private void add(String sender, int count, int weight) {
    for (int i = 0; i < count; i++) {
      assertThat(offer(sender, weight)).isTrue();
    }
  }

  @Test
  void newSenderWaitsForOneRound() {
    add("a", 100, 1);
    add("b", 100, 1);
    for (int i = 0; i < 50; i++) {
      var _ = queue.poll();
    }
    add("light", 1, 1);
    assertThat(queue.drain().indexOf("light")).isLessThanOrEqualTo(2);
  }

  @Test
  void sharesGoByCost() {
    add("large", 10, 10);
    add("small", 100, 1);
    assertThat(Collections.frequency(queue.drain().subList(0, 55), "large")).isEqualTo(5);
  }

  @Test
  void cheapItemsOfNewSendersStarveNoExpensiveOne() {
    add("large", 1, 100);
    int served = 0;
    do {
      add("small " + served, 1, 1);
    } while (!"large".equals(queue.poll()) && ++served < 1000);
    assertThat(served).isLessThanOrEqualTo(200);
  }

  @Test
  void greedySendersLeaveSpaceForOthers() {
    int size = CAPACITY / 64;
    add("first", 32, size);
    assertThat(offer("first", size)).isFalse();
    add("second", 16, size);
    assertThat(offer("third", size)).isFalse();
    for (int sender = 0; sender < 256; sender++) {
      add("light " + sender, 1, CAPACITY / 1024);
    }
    assertThat(offer("one too many", 1)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void sendersAndFencesKeepTheirOrder(long seed) {
    record Sent(int sender, int number, int fencesBefore) {}
    var random = new SplittableRandom(seed);
    FairQueue<Sent> mixed = new FairQueue<>(CAPACITY);
    List<Sent> served = new ArrayList<>();
    int fences = 0;
    for (int number = 0; number < 2000; number++) {
      Sent item = new Sent(random.nextInt(5), number, fences);
      assertThat(mixed.offer(item.sender, item, 1 << random.nextInt(20), 1)).isTrue();
      if (random.nextInt(20) == 0) {
        mixed.fence();
        fences++;
      }
      while (mixed.count() > 0 && random.nextBoolean()) {
        served.add(Objects.requireNonNull(mixed.poll()));
      }
    }
    served.addAll(mixed.drain());

    assertThat(served)
        .hasSize(2000)
        .isSortedAccordingTo(Comparator.comparingInt(Sent::fencesBefore));
    for (int sender = 0; sender < 5; sender++) {
      assertThat(served).filteredOn("sender", sender).map(Sent::number).isSorted();
    }
  }
}
