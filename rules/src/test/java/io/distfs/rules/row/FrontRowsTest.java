package io.distfs.rules.row;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The front of a table in memory is that of the store, and spares walks through it. */
class FrontRowsTest {
  private static final int STEPS = 20_000;
  private static final int KEYS = 300;

  private final CountingStore store = new CountingStore();

  /** A store in memory that counts walks. */
  private static final class CountingStore implements MetaReader {
    private final InMemoryMetaStore inner = new InMemoryMetaStore();
    private int walks;

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
      return inner.get(table, key);
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte[] to) {
      walks++;
      return inner.scan(table, from, to);
    }
  }

  @ParameterizedTest(name = "{0} rows kept")
  @ValueSource(ints = {1, 7, 100, 1000})
  void walksFindWhatTheStoreHas(int kept) {
    FrontRows front = new FrontRows(store, Table.ORPHAN, kept);
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(kept);
    for (int step = 0; step < STEPS; step++) {
      if (random.nextInt(4) > 0) {
        byte[] value = random.nextBoolean() ? key(step) : null;
        write(front, random.nextInt(KEYS), value);
      } else {
        byte[] from = key(random.nextInt(KEYS));
        byte[] to = random.nextInt(5) == 0 ? Keys.END : key(random.nextInt(KEYS));
        int most = random.nextInt(KEYS);
        assertThat(rows(front.scan(from, to), most))
            .as("%d rows kept, step %d", kept, step)
            .isEqualTo(rows(store.inner.scan(Table.ORPHAN, from, to), most));
      }
    }
  }

  @Test
  void storeIsNotWalkedAgainForRowsThatWereRemoved() {
    FrontRows front = new FrontRows(store, Table.ORPHAN, 1000);
    write(front, 0, key(0)); // stays all the while, as a removed file that is held open
    assertThat(rows(front.scan(Keys.FIRST, Keys.END), KEYS)).hasSize(1);
    int walks = store.walks;
    for (int i = 1; i < 10_000; i++) {
      write(front, i, key(i));
      assertThat(rows(front.scan(Keys.FIRST, Keys.END), KEYS)).hasSize(2);
      write(front, i, null);
    }
    assertThat(store.walks).isEqualTo(walks);
  }

  private void write(FrontRows front, int key, byte @Nullable [] value) {
    store.inner.write(List.of(new MetaStore.Change(Table.ORPHAN, key(key), value)));
    front.written(key(key), value);
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  private static List<String> rows(MetaReader.Cursor walk, int most) {
    List<String> rows = new ArrayList<>();
    try (walk) {
      while (rows.size() < most && walk.next()) {
        rows.add(
            ByteBuffer.wrap(walk.key()).getInt() + "=" + ByteBuffer.wrap(walk.value()).getInt());
      }
    }
    return rows;
  }
}
