package io.distfs.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.message.Mutation;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When the freeing of orphans gives way. */
class CollectionPaceTest {
  private static final long SECOND = 1_000_000_000L;

  private final CollectionPace pace = new CollectionPace(0);

  private static Mutation piece(int changes) {
    var part = new Mutation.Together.Part(Timestamp.EPOCH, new Mutation.NotYet());
    return new Mutation.Together(Collections.nCopies(changes, part), true, List.of());
  }

  @Test
  void aProgramThatSyncsEachFileIsNoBurst() {
    pace.heard(piece(3), 0);
    assertThat(pace.givesWay(1)).isFalse();
  }

  @Test
  void aBurstIsOverASecondAfterItsLastPiece() {
    pace.heard(piece(200), 0);
    assertThat(pace.givesWay(SECOND - 1)).isTrue();
    assertThat(pace.givesWay(SECOND)).isFalse();
  }

  @Test
  void aLongLoadHasAllFreedEveryTenSeconds() {
    pace.heard(piece(200), 10 * SECOND - 1);
    assertThat(pace.givesWay(10 * SECOND - 1)).isTrue();
    assertThat(pace.givesWay(10 * SECOND)).isFalse();
    pace.done(10 * SECOND);
    assertThat(pace.givesWay(10 * SECOND)).isTrue();
  }
}
