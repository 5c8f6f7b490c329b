package io.distfs.shared.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LruMapTest {
  private final List<String> evicted = new ArrayList<>();

  private LruMap<String, Integer> full(LruMap.Use use) {
    LruMap<String, Integer> map = new LruMap<>(2, use, (key, value) -> evicted.add(key + value));
    map.put("a", 1);
    map.put("b", 2);
    return map;
  }

  @Test
  void readKeepsAnEntryWhereAccessCounts() {
    LruMap<String, Integer> map = full(LruMap.Use.ACCESS);
    assertThat(map.get("a")).isEqualTo(1);
    map.put("c", 3);
    assertThat(evicted).containsExactly("b2");
    assertThat(map.keySet()).containsExactly("a", "c");
  }

  @Test
  void onlyPutLastKeepsAnEntryWhereInsertionCounts() {
    LruMap<String, Integer> map = full(LruMap.Use.INSERTION);
    map.putLast("a", 4);
    assertThat(map.get("b")).isEqualTo(2);
    map.put("b", 5);
    map.put("c", 3);
    assertThat(evicted).containsExactly("b5");
  }

  @Test
  void everyKindOfInsertionEvicts() {
    LruMap<String, Integer> map = full(LruMap.Use.INSERTION);
    map.putLast("c", 3);
    map.putIfAbsent("d", 4);
    map.computeIfAbsent("e", _ -> 5);
    map.merge("f", 6, Integer::sum);
    assertThat(evicted).containsExactly("a1", "b2", "c3", "d4");
    assertThat(map.keySet()).containsExactly("e", "f");
  }

  @Test
  void removalIsNoEviction() {
    LruMap<String, Integer> map = full(LruMap.Use.ACCESS);
    map.remove("a");
    map.put("c", 3);
    assertThat(evicted).isEmpty();
  }
}
