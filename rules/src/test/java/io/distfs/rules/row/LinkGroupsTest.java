package io.distfs.rules.row;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.id.InodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Seeks over links, through the state machine's layers of pending changes and empty ranges. */
class LinkGroupsTest {
  private static final InodeId FILE = new InodeId(7);

  private final InMemoryMetaStore rows = new InMemoryMetaStore();
  private final NavigableSet<byte[]> tombstones = new TreeSet<>(Arrays::compareUnsigned);
  private long tombstonesPassed;

  /** Counts the deleted rows that RocksDB would step over to find the first row of a scan. */
  private final HotRecords hot =
      new HotRecords(
          new MetaReader() {
            @Override
            public byte @Nullable [] get(Table table, byte[] key) {
              return rows.get(table, key);
            }

            @Override
            public Cursor scan(Table table, byte[] from, byte[] to) {
              byte[] first = rows.firstKey(table, from, to);
              if (Arrays.compareUnsigned(from, to) < 0) {
                tombstonesPassed += tombstones.subSet(from, first == null ? to : first).size();
              }
              return rows.scan(table, from, to);
            }
          });

  private static byte[] key(long directory, long cookie) {
    return Links.key(FILE, Links.PRESENT, new InodeId(directory), cookie);
  }

  private void write(MetaTransaction transaction) {
    List<MetaStore.Change> changes = transaction.changes();
    rows.write(changes);
    hot.written(changes);
    changes.stream().filter(one -> one.value() == null).forEach(one -> tombstones.add(one.key()));
  }

  private static List<String> drain(LinkGroups groups) {
    List<String> keys = new ArrayList<>();
    for (byte[] key; (key = groups.next()) != null; ) {
      keys.add(Keys.hex(key));
    }
    return keys;
  }

  private static List<String> firstOfEachDirectory(MetaReader reader) {
    List<String> keys = new ArrayList<>();
    TreeSet<InodeId> seen = new TreeSet<>();
    try (MetaReader.Cursor all = reader.scan(Table.LINK, Keys.FIRST, Keys.END)) {
      while (all.next()) {
        if (seen.add(Links.directory(all.key()))) {
          keys.add(Keys.hex(all.key()));
        }
      }
    }
    return keys;
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 40, 600})
  void walksFindWhatAScanFindsAfterChangesAndUndos(int directories) {
    SplittableRandom random = new SplittableRandom(directories);
    Inode file = new Inode(FILE);
    file.nlink = Limits.LINKS_MAX;
    for (int entry = 0; entry < 40; entry++) {
      MetaTransaction transaction = new MetaTransaction(hot);
      for (int command = 0; command < 8; command++) {
        transaction.mark();
        for (int change = 0; change < 10; change++) {
          byte[] key = key(random.nextInt(directories) + 1, random.nextInt(10));
          if (random.nextInt(3) == entry / 10 % 2 || random.nextInt(3) == 0) {
            transaction.delete(Table.LINK, key);
          } else {
            transaction.put(Table.LINK, key, NumberCodec.presence());
          }
        }
        InodeId center = new InodeId(random.nextInt(directories) + 1);
        assertThat(drain(Links.near(transaction, file, center)).stream().sorted())
            .isEqualTo(firstOfEachDirectory(transaction));
        if (random.nextInt(3) == 0) {
          transaction.undo();
        }
        assertThat(drain(Links.further(transaction, FILE)))
            .isEqualTo(firstOfEachDirectory(transaction));
      }
      write(transaction);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removingAllLinksPassesEachDeletedRowOnce(boolean isBackwards) {
    List<byte[]> keys = new ArrayList<>(LongStream.range(0, 500).mapToObj(i -> key(2, i)).toList());
    MetaTransaction filling = new MetaTransaction(hot);
    keys.forEach(key -> filling.put(Table.LINK, key, NumberCodec.presence()));
    write(filling);

    for (byte[] key : isBackwards ? keys.reversed() : keys) {
      MetaTransaction transaction = new MetaTransaction(hot);
      transaction.delete(Table.LINK, key);
      var _ = drain(Links.further(transaction, FILE));
      var _ = Links.another(transaction, FILE, key);
      write(transaction);
    }

    assertThat(tombstonesPassed).isLessThanOrEqualTo(keys.size());
  }
}
