package io.distfs.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.lease.LeaseHolders.Holder;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The table of holders says what a set of pairs would, whatever is added and taken out. */
class LeaseHoldersTest {
  private static final int STEPS = 200_000;

  private record Pair(InodeId inode, Holder holder) {}

  private final LeaseHolders holders = new LeaseHolders();
  private final Set<Pair> expected = new HashSet<>();
  private final List<Holder> all =
      IntStream.rangeClosed(1, 200)
          .mapToObj(id -> new Holder(new SessionId(id), id % 2 == 0))
          .toList();

  /** Most form a run across the end of a range, and the others are spread over all 64 bits. */
  private static InodeId inode(int index) {
    return new InodeId(index % 10 == 0 ? Long.reverse(index) : 65_000L + index);
  }

  @Test
  void saysWhatASetOfPairsWould() {
    long seed = Long.getLong("distfs.fuzz.seed", 1);
    SplittableRandom random = new SplittableRandom(seed);
    for (int step = 0; step < STEPS; step++) {
      Pair pair = new Pair(inode(random.nextInt(3000)), all.get(random.nextInt(1, 5)));
      if (random.nextInt(100) < (step / 20_000 % 2 == 0 ? 70 : 30)) {
        assertThat(holders.add(pair.inode(), pair.holder())).isEqualTo(expected.add(pair));
      } else {
        assertThat(holders.remove(pair.inode(), pair.holder())).isEqualTo(expected.remove(pair));
      }
      if (step % 50_000 == 49_999) {
        holders.removeAll(all.get(2));
        expected.removeIf(one -> one.holder().equals(all.get(2)));
      }
    }
    for (int inode = 0; inode < 3000; inode++) {
      InodeId id = inode(inode);
      Set<Pair> found = new HashSet<>();
      holders.forEach(id, holder -> found.add(new Pair(id, holder)));
      Set<Pair> wanted = new HashSet<>(expected);
      wanted.removeIf(pair -> !pair.inode().equals(id));
      assertThat(found).as("seed %d", seed).isEqualTo(wanted);
    }
    assertThat(holders.total().leases).isEqualTo(expected.size());
    expected.forEach(pair -> holders.remove(pair.inode(), pair.holder()));
    assertThat(holders.total().bytes).isZero();
    assertThat(holders.readOnly().bytes).isZero();
  }

  @Test
  void someAfterSomeAreAll() {
    List<InodeId> leased =
        IntStream.range(0, 8000).mapToObj(LeaseHoldersTest::inode).sorted().toList();
    leased.forEach(inode -> holders.add(inode, all.getFirst()));
    for (int round = 0; round < 2; round++) {
      List<InodeId> seen = new ArrayList<>();
      for (int page = 0; page < 16; page++) {
        seen.addAll(holders.next(all.getFirst(), 512));
      }
      assertThat(seen).isEqualTo(leased);
    }
    assertThat(leased).allMatch(inode -> holders.remove(inode, all.getFirst()));
    assertThat(holders.total().bytes).isZero();
  }

  /** A twentieth of 200 sessions, in a twentieth of 150 MiB. */
  @ParameterizedTest
  @ValueSource(ints = {1, 20, 400})
  void quarterMillionLeasesAmongUpToAHundredMillionIdsTakeThreeBytesEach(int stride) {
    for (Holder holder : all.subList(0, 10)) {
      for (long i = 0; i < 250_000; i++) {
        holders.add(new InodeId(i * stride), holder);
      }
    }
    assertThat(holders.total().leases).isEqualTo(2_500_000);
    assertThat(holders.total().bytes).isLessThan((150L << 20) / 20);
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 200})
  void eventsVisitOnlyTheSlicesThatTheyConcern(int sessions) {
    for (int i = 0; i < sessions; i++) {
      for (int shared = 0; shared < 1000; shared++) {
        holders.add(new InodeId(shared), all.get(i));
      }
      holders.add(new InodeId((i + 1L) << 16), all.get(i));
    }
    holders.forEach(new InodeId(1 << 16), _ -> {});
    assertThat(holders.visits()).isEqualTo(1);

    DeletedSnapshots deleted = new DeletedSnapshots();
    deleted.add(1);
    deleted.sweep(holders, (_, _) -> {});
    holders.removeAll(all.getFirst());
    assertThat(holders.visits()).isEqualTo(1 + 2);

    all.forEach(holders::removeAll);
    assertThat(holders.visits()).isEqualTo(1 + 2L * sessions);
    assertThat(holders.total().bytes).isZero();
  }
}
