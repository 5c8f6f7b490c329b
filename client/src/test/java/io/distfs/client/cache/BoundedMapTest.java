package io.distfs.client.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BoundedMapTest {
  private final BoundedMap<Integer, Integer> map = new BoundedMap<>(80, (_, bytes) -> bytes);

  @Test
  void prefetchedEntriesAreEvictedFirstUnlessRead() {
    fill(0, 40, false);
    fill(0, 60, true);
    assertThat(map.get(40)).isEqualTo(1);
    fill(60, 1000, true);
    assertThat(keys()).hasSize(80).contains(0, 39, 40, 999).doesNotContain(41);
  }

  @Test
  void fullMapKeepsAReserveForPrefetching() {
    fill(0, 80, false);
    fill(100, 200, true);
    assertThat(keys()).hasSize(80).contains(10, 190, 199).doesNotContain(9, 189);
  }

  @Test
  void limitCountsBytes() {
    fill(0, 80, false);
    assertThat(map.hasEvicted()).isFalse();
    map.put(0, 78, false);
    assertThat(keys()).containsExactly(78, 79, 0);
    map.put(1, 81, false);
    assertThat(keys()).isEmpty();
  }

  private void fill(int from, int to, boolean isPrefetched) {
    IntStream.range(from, to).forEach(key -> map.put(key, 1, isPrefetched));
  }

  private List<Integer> keys() {
    List<Integer> keys = new ArrayList<>();
    map.forEach((key, _) -> keys.add(key));
    return keys;
  }
}
