package io.distfs.server.trash;

import static io.distfs.server.trash.TrashScenario.TODAY;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Scenario;
import io.distfs.rules.query.Space;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the trash gives way. The filesystem has 256 MiB, and each file 10 MiB. */
class EarlyPurgeTest {
  private static final int MIB = 1 << 20;
  private static final Space FULL = new Space(256 * MIB, 16 * MIB);

  private final TrashScenario trash = new TrashScenario();
  private final Scenario fs = trash.fs;

  @BeforeEach
  void fill() {
    trash.make("home/", "home/tree/");
    trash.keep("home", 7);
    for (String path : List.of("home/tree/a", "home/tree/b", "home/tree/c", "home/newer")) {
      trash.make(path);
      IntStream.range(0, 10).forEach(i -> fs.writeBlock(trash.at(path), (long) i * MIB, MIB));
    }
  }

  private void removeAll() {
    trash.removeTree("home/tree");
    trash.remove("home/newer");
    trash.settle();
  }

  /** A write is told to wait, and asks again. */
  private void waitFor(long bytes) {
    assertThat(trash.keeper.makeRoom(bytes)).isTrue();
    trash.keeper.step();
    assertThat(trash.keeper.makeRoom(bytes)).isTrue();
  }

  @Test
  void writeThatGotItsSpaceElsewhereTakesNothing() {
    removeAll();
    trash.space = new Space(256 * MIB, 100 * MIB);
    assertThat(trash.keeper.makeRoom(MIB)).isTrue();

    IntStream.range(0, 5).forEach(_ -> trash.keeper.step());

    assertThat(kept()).hasSize(5);
  }

  private Set<String> kept() {
    trash.settle();
    return trash.tree(TODAY + "/home").keySet();
  }

  @Test
  void waitingWriteTakesTheOldestWholeTreeAndThatIsShown() {
    removeAll();
    trash.space = FULL;

    waitFor(MIB);

    assertThat(kept()).containsExactly("newer");
    assertThat(trash.keeper.activities()).singleElement().asString().contains("frees about 30");
  }

  @Test
  void lastingShortageTakesItWithoutAWrite() {
    removeAll();
    trash.space = FULL;
    assertThat(kept()).hasSize(5);

    trash.clockAheadSeconds = 20;
    assertThat(kept()).containsExactly("newer");
  }

  @Test
  void unknownSpaceIsNoShortage() {
    removeAll();
    trash.space = FULL;
    waitFor(MIB);
    trash.space = new Space(0, 0);

    assertThat(trash.keeper.makeRoom(MIB)).isFalse();
    trash.clockAheadSeconds = 1_000;
    assertThat(kept()).hasSize(5);
  }

  @Test
  void nothingGoesIfThatWouldNotLetTheWriteSucceed() {
    removeAll();
    trash.space = new Space(256 * MIB, 100 * MIB);
    waitFor(50 * MIB);
    trash.keeper.step();
    trash.keeper.step();

    assertThat(trash.keeper.makeRoom(50 * MIB)).isFalse();
    assertThat(kept()).hasSize(5);
  }

  @ParameterizedTest
  @ValueSource(strings = {"snapshot", "clone"})
  void nothingGoesWhoseBlocksAreHeldElsewhere(String holder) {
    if (holder.equals("snapshot")) {
      fs.ok(new Mutation.TakeSnapshot(trash.at("home"), FileName.of("s")));
    }
    for (InodeId file : trash.tree("home").values()) {
      if (holder.equals("clone") && fs.stat(file).type() == FileType.REGULAR) {
        InodeId copy = fs.create(InodeId.ROOT, "copy" + file);
        fs.ok(new Mutation.CloneRange(file, 0, copy, 0, 10 * MIB, Timestamp.EPOCH));
      }
    }
    removeAll();
    trash.space = FULL;
    waitFor(MIB);

    assertThat(kept()).hasSize(5);
    assertThat(trash.keeper.makeRoom(MIB)).isFalse();
  }
}
