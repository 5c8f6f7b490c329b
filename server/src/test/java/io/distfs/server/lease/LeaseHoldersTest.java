package io.distfs.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.id.InodeId;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The table of holders says what a set of pairs would, whatever is added and taken out. */
class LeaseHoldersTest {
  private static final int STEPS = 200_000;

  private record Pair(InodeId inode, int holder) {}

  private final LeaseHolders holders = new LeaseHolders();
  private final Set<Pair> expected = new HashSet<>();

  @Test
  void saysWhatASetOfPairsWould() {
    long seed = Long.getLong("distfs.fuzz.seed", 1);
    SplittableRandom random = new SplittableRandom(seed);
    for (int step = 0; step < STEPS; step++) {
      Pair pair = new Pair(new InodeId(random.nextInt(3000)), random.nextInt(1, 5));
      if (random.nextInt(100) < (step / 20_000 % 2 == 0 ? 70 : 30)) {
        assertThat(holders.add(pair.inode(), pair.holder())).isEqualTo(expected.add(pair));
      } else {
        assertThat(holders.remove(pair.inode(), pair.holder())).isEqualTo(expected.remove(pair));
      }
      if (step % 50_000 == 49_999) {
        holders.retain(holder -> holder != 2);
        expected.removeIf(one -> one.holder() == 2);
      }
    }
    for (int inode = 0; inode < 3000; inode++) {
      InodeId id = new InodeId(inode);
      Set<Pair> found = new HashSet<>();
      holders.forEach(id, holder -> found.add(new Pair(id, holder)));
      Set<Pair> wanted = new HashSet<>(expected);
      wanted.removeIf(pair -> !pair.inode().equals(id));
      assertThat(found).as("seed %d", seed).isEqualTo(wanted);
    }
    assertThat(holders.size()).isEqualTo(expected.size());
  }

  @Test
  void someAfterSomeAreAll() {
    for (int inode = 0; inode < 5000; inode++) {
      holders.add(new InodeId(inode), 1);
    }
    Set<InodeId> seen = new HashSet<>();
    int from = 0;
    do {
      from = holders.forSome(from, 512, (inode, _) -> seen.add(inode));
    } while (from != 0);
    assertThat(seen).hasSize(5000);
  }
}
