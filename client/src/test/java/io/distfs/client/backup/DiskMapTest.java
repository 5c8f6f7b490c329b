package io.distfs.client.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DiskMapTest {
  @Test
  void agreesWithAHashMapWhileItGrows() {
    Random random = new Random(1);
    Map<DiskMap.Key, Long> model = new HashMap<>();
    try (DiskMap map = new DiskMap()) {
      for (long value = 0; value < 20_000; value++) {
        var key = new DiskMap.Key(random.nextInt(3), random.nextInt(3000));
        assertThat(map.get(key)).isEqualTo(model.getOrDefault(key, DiskMap.ABSENT));
        map.put(key, value);
        model.put(key, value);
      }
    }
  }
}
