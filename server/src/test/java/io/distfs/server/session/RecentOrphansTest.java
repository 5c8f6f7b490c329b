package io.distfs.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Counters;
import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.OrphanRecord;
import io.distfs.rules.row.Table;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.OrphanPage;
import io.distfs.shared.wire.KeepAliveCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A page never lacks an orphan of the range that it claims. */
final class RecentOrphansTest {
  private final InMemoryMetaStore store = new InMemoryMetaStore();
  private final StateFacts facts = new StateFacts(store);
  private final NavigableMap<Long, InodeId> orphans = new TreeMap<>();
  private final Counters counters = new Counters();
  private final RecentOrphans recent = new RecentOrphans();
  private long inode = 1;

  private void add(int count, int inodeStep, int sequenceStep) {
    List<MetaStore.Change> rows = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      counters.orphanSequence += sequenceStep;
      inode += inodeStep;
      var row = new OrphanRecord(counters.orphanSequence, new InodeId(inode), 0);
      orphans.put(row.sequence(), row.inode());
      rows.add(new MetaStore.Change(Table.ORPHAN, Keys.of(row.sequence()), row.encode()));
    }
    rows.add(new MetaStore.Change(Table.META, Keys.META_COUNTERS, counters.encode()));
    store.write(rows);
  }

  private OrphanPage checkedPage(long after) {
    OrphanPage page = recent.page(facts, after, 0);
    assertThat(page.inodes())
        .isEqualTo(List.copyOf(orphans.subMap(after, false, page.upTo(), true).values()));
    var reply = new KeepAlive.Reply(0, 0, 0, 1, page);
    assertThat(KeepAliveCodec.REPLY.decode(KeepAliveCodec.REPLY.encode(reply))).isEqualTo(reply);
    return page;
  }

  @Test
  void pagesMatchTheTable() {
    RandomGenerator random = new SplittableRandom(1);
    for (int i = 0; i < 200; i++) {
      add(random.nextInt(1, 9), random.nextInt(1, 3), random.nextInt(1, 3));
      recent.discardUpTo(i);
      assertThat(checkedPage(random.nextLong(i, counters.orphanSequence + 1)).upTo())
          .isEqualTo(counters.orphanSequence);
    }
    assertThat(checkedPage(198).upTo()).isEqualTo(198);
  }

  @ParameterizedTest
  @CsvSource({"1, 61440", "2, 0"})
  void pagesAndMemoryAreBounded(int inodeStep, long firstPageEnd) {
    add(70_000, inodeStep, 1);
    for (int i = 0; i < 4; i++) {
      OrphanPage _ = checkedPage(0);
    }
    assertThat(checkedPage(0).upTo()).isEqualTo(firstPageEnd);
    assertThat(checkedPage(69_000).upTo()).isEqualTo(70_000);
  }
}
