package io.distfs.shared.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FootprintTest {
  private static final InodeId FILE = new InodeId(7);
  private static final FileName A = FileName.of("a");
  private static final FileName B = FileName.of("b");
  private static final List<Segment> DATA = List.of(new Extent(0, 1000, new BlockId(1), 0));
  private static final Mutation WRITE =
      new Mutation.WriteData(FILE, DATA, List.of(), Timestamp.EPOCH);
  private static final Mutation CREATE =
      new Mutation.MakeNode(InodeId.ROOT, A, FILE, 0, 0, ByteString.EMPTY, Credentials.ROOT, true);

  @Test
  void whiteoutCreatesAnInodeAndNeedsSpace() {
    Footprint footprint =
        Footprint.of(
            new Mutation.RenameWithWhiteout(
                InodeId.ROOT, A, InodeId.ROOT, B, FILE, 0, Credentials.ROOT));

    assertThat(footprint.inodes()).containsExactly(InodeId.ROOT);
    assertThat(footprint.created()).containsExactly(FILE);
    assertThat(footprint.cost().grows()).isTrue();
  }

  @Test
  void relocationCountsTheExtentsItMayReplace() {
    assertThat(Footprint.of(new Mutation.RelocateData(FILE, 1, DATA, List.of())).cost().cuts())
        .isEqualTo(1000);
  }

  @Test
  void flushIsNotRefusedForSpaceButASynchronousCreateIs() {
    assertThat(batch(true, CREATE).cost().grows()).isFalse();
    assertThat(batch(false, CREATE).cost().grows()).isTrue();
  }

  @Test
  void flushCoversAllItsPartsAndOnlyItsNewInodesAreUnleased() {
    Footprint flush = batch(true, CREATE, WRITE, WRITE);

    assertThat(flush.inodes()).containsOnly(InodeId.ROOT, FILE);
    assertThat(flush.contents()).containsOnly(FILE);
    assertThat(flush.cost().cuts()).isEqualTo(2000);
    assertThat(flush.unleased().inodes()).containsExactly(FILE);
    assertThat(flush.unleased().entries()).isEmpty();
  }

  private static Footprint batch(boolean flush, Mutation... mutations) {
    List<Mutation.Together.Part> parts =
        Stream.of(mutations).map(one -> new Mutation.Together.Part(Timestamp.EPOCH, one)).toList();
    return Footprint.of(new Mutation.Together(parts, flush, List.of()));
  }
}
