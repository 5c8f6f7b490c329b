package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.query.StoredExtents;
import io.distfs.rules.row.DeferredCut;
import io.distfs.rules.row.ExtentTable;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Limits;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cuts of more pieces than one log entry deletes, against a model with a number for each byte. */
class DeferredCutsTest {
  private static final int PIECES = Limits.CUTS_PER_COMMAND_MAX + 3000;

  /** Each piece has three bytes, and a gap of one follows it. */
  private static final int STRIDE = 4;

  private static final int BYTES = PIECES * STRIDE;
  private static final int PUNCH = Mutation.Allocate.PUNCH_HOLE | Mutation.Allocate.KEEP_SIZE;
  private static final int ZERO = Mutation.Allocate.ZERO_RANGE | Mutation.Allocate.KEEP_SIZE;
  private static final Mutation COLLECT = new Mutation.CollectOrphans(1024);

  private final Scenario fs = new Scenario(Level.SAFE_DEFAULTS);
  private final InodeId file = fs.create(InodeId.ROOT, "f");
  private final long[] content = new long[3 * BYTES];
  private final boolean[] reserved = new boolean[content.length];
  private long size;

  @AfterEach
  void stateIsSound() {
    assertThat(fs.problems()).isEmpty();
  }

  @Test
  void oneCommandTruncatesAndTheBlocksAreFreedLater() {
    fragment(0, BYTES);
    truncate(0);
    assertMatches();
    assertThat(isPending()).isTrue();

    drain();
    assertMatches();
    assertThat(new StateFacts(fs.store()).blocks()).isZero();
  }

  @Test
  void oneCommandOverwrites() {
    fragment(0, BYTES);
    write(1, BYTES - 4);
    assertThat(isPending()).isTrue();
    assertThat(fs.map(file).segments()).hasSize(3);
    assertMatches();
  }

  @ParameterizedTest
  @ValueSource(ints = {PUNCH, ZERO})
  void oneCommandClears(int mode) {
    fragment(0, BYTES);
    allocate(mode, 1, BYTES - 4);
    assertThat(isPending()).isTrue();
    assertMatches();
  }

  @Test
  void zeroingWithoutSpareSpaceProceedsInSteps() {
    int length = 2 * BYTES;
    fragment(0, length);
    for (long at = 0; at < length; ) {
      long spare = at + Mutation.SEGMENTS_MAX * STRIDE; // what earlier steps freed, and one block
      var step = new Mutation.Allocate(file, ZERO, at, length - at, spare, Timestamp.EPOCH);
      at += ((Result.Advanced) fs.ok(step)).done();
    }
    clear(0, length);
    Arrays.fill(reserved, 0, length, true);
    assertMatches();
  }

  @Test
  void fileIsNotLostByTheBlocksThatWereCutOutOfIt() {
    fragment(0, BYTES);
    BlockInfo last = fs.block(1).withServers(List.of(new ServerId(3)), 1);
    write(file, List.of(Scenario.extent(BYTES, 1, last, 0)), last);
    fs.system(new Mutation.Heal(new HealingChange.SetOut(new ServerId(3), true)));
    assertThat(lostFiles()).isOne();
    truncate(0);
    assertThat(lostFiles()).isZero();
  }

  private int lostFiles() {
    int count = 0;
    ByteString position = ByteString.EMPTY;
    do {
      var page = (Answer.LostFiles) fs.ask(new Query.ListLostFiles(position));
      count += page.paths().size();
      position = page.position();
    } while (position.length() > 0);
    return count;
  }

  @Test
  void cutOfHalfALargeFileAccountsForBothHalves() {
    fragment(0, 3 * BYTES);
    truncate(BYTES + 1);
    assertMatches();
  }

  @Test
  void fullEntryDefersItsFurtherCutsInsteadOfRefusingThem() {
    List<Mutation> truncations = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      InodeId other = fs.create(InodeId.ROOT, "f" + i);
      int pieces = i < 4 ? Limits.CUTS_PER_COMMAND_MAX : 2 * Limits.CUTS_ALWAYS;
      fragment(other, 0, pieces * STRIDE);
      truncations.add(fs.change(other, AttributeChange.ofSize(0)));
    }
    assertThat(fs.together(truncations)).extracting(Outcome::errno).containsOnly(Errno.OK);
    assertThat(DeferredCut.count(fs.store())).isOne();
  }

  @Test
  void earlierSnapshotKeepsTheOldFileAndALaterOneWaits() {
    fragment(0, BYTES);
    long[] old = content.clone();
    InodeId before = SnapshotIds.of(Scenario.granted(fs.ok(snapshot("before"))), file);
    write(1, BYTES - 4);
    assertThat(read(before)).isEqualTo(old);

    assertThat(fs.system(snapshot("scheduled")).errno()).isEqualTo(Errno.EAGAIN);
    long next = fs.lastSequence() + 1;
    Command take = new Command(fs.session(), next, next, snapshot("after"));
    assertThat(fs.apply(take).result()).isEqualTo(new Result.OutOfOrder(next));

    drain();
    InodeId after = SnapshotIds.of(Scenario.granted(fs.apply(take).result()), file);
    assertThat(read(before)).isEqualTo(old);
    assertThat(read(after)).isEqualTo(content);
  }

  @Test
  void removedFileOutlivesItsHiddenRows() {
    fragment(0, BYTES);
    truncate(0);
    fs.ok(fs.unlink(InodeId.ROOT, "f"));
    fs.ok(new Mutation.ReportHeld(new StateFacts(fs.store()).orphanSequence(), List.of()));
    while (((Result.Collected) fs.system(COLLECT).result()).more()) {
      assertThat(fs.problems()).isEmpty();
    }
    assertThat(fs.ask(new Query.GetAttributes(file))).isEqualTo(new Answer.Refused(Errno.ESTALE));
    assertThat(new StateFacts(fs.store()).blocks()).isZero();
  }

  /** A merged extent would have the key of its hidden part, and be deleted with it. */
  @Test
  void compactionPlannedEarlierMergesNoHiddenExtent() {
    fragment(0, BYTES);
    write(BYTES, 10);
    write(BYTES + 10, 10);
    List<Extent> sources = extents().subList(PIECES, PIECES + 2);
    allocate(PUNCH, 0, BYTES + 10);
    assertThat(extents()).containsExactly(sources.getLast());

    BlockId id = new BlockId(Scenario.granted(fs.system(new Mutation.GrantRepack()).result()));
    var block = new BlockInfo(id, 20, 7, List.of(new ServerId(1)), 3);
    fs.system(new Mutation.Repack(file, block, sources));
    assertThat(fs.map(file).segments()).containsExactly(new Extent(BYTES + 10, 10, id, 10));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void changesAmongHiddenRowsAgreeWithTheModel(long seed) {
    Random random = new Random(seed);
    if (seed > 1) {
      allocate(Mutation.Allocate.KEEP_SIZE, 0, 2 * BYTES);
    }
    fragment(0, 2 * BYTES);
    for (int at = 3; at < 2 * BYTES; at += 100) {
      write(file, List.of(Scenario.inline(at, 1, 1 + random.nextInt(100))));
    }
    long[] old = content.clone();
    InodeId before = SnapshotIds.of(Scenario.granted(fs.ok(snapshot("before"))), file);
    for (int round = 0; round < 3; round++) {
      int from = random.nextInt(50);
      change(random, from, 2 * BYTES - random.nextInt(BYTES / 2));
      assertThat(isPending()).isTrue();
      for (int step = 0; step < 40; step++) {
        change(random, random.nextInt(2 * BYTES), 1 + random.nextInt(200));
        if (random.nextInt(10) == 0) {
          fs.system(COLLECT);
        }
      }
      assertMatches();
      fragment(random.nextInt(STRIDE), BYTES + BYTES / 2);
    }
    assertThat(fs.problems()).isEmpty();
    drain();
    assertMatches();
    assertThat(read(before)).isEqualTo(old);
  }

  private void change(Random random, int from, int length) {
    switch (random.nextInt(length > 1000 ? 4 : 6)) {
      case 0 -> truncate(from + (length > 1000 ? 0 : BYTES));
      case 1 -> allocate(PUNCH, from, length);
      case 2 -> allocate(ZERO, from, length);
      case 3 -> write(from, length);
      case 4 -> allocate(Mutation.Allocate.KEEP_SIZE, from, length);
      default -> write(file, List.of(Scenario.inline(from, length, 1 + random.nextInt(100))));
    }
  }

  private static Mutation snapshot(String name) {
    return new Mutation.TakeSnapshot(InodeId.ROOT, FileName.of(name));
  }

  private boolean isPending() {
    return new StateFacts(fs.store()).hasDeferredCuts();
  }

  private void drain() {
    while (isPending()) {
      assertThat(fs.system(COLLECT).errno()).isEqualTo(Errno.OK);
    }
  }

  private void fragment(int from, int length) {
    fragment(file, from, length);
  }

  private void fragment(InodeId inode, int from, int length) {
    int commandBytes = Mutation.SEGMENTS_MAX * STRIDE;
    for (int start = 0; start < length; start += commandBytes) {
      BlockInfo block = fs.block(commandBytes);
      List<Segment> extents = new ArrayList<>();
      for (int at = 0; at < Math.min(commandBytes, length - start); at += STRIDE) {
        extents.add(Scenario.extent(from + start + at, STRIDE - 1, block, at));
      }
      write(inode, extents, block);
    }
  }

  private void write(int from, int length) {
    BlockInfo block = fs.block(length);
    write(file, List.of(Scenario.extent(from, length, block, 0)), block);
  }

  private void write(InodeId inode, List<Segment> segments, BlockInfo... blocks) {
    fs.ok(Scenario.write(inode, segments, blocks));
    for (Segment segment : segments) {
      clear((int) segment.offset(), (int) segment.end());
      paint(content, segment);
      size = Math.max(size, segment.end());
    }
  }

  private void truncate(int to) {
    fs.ok(fs.change(file, AttributeChange.ofSize(to)));
    if (to <= size) {
      clear(to, content.length);
    }
    size = to;
  }

  private void allocate(int mode, int from, int length) {
    var command = new Mutation.Allocate(file, mode, from, length, 1L << 40, Timestamp.EPOCH);
    assertThat(((Result.Advanced) fs.ok(command)).done()).isEqualTo(length);
    if (mode != Mutation.Allocate.KEEP_SIZE) {
      clear(from, from + length);
    }
    Arrays.fill(reserved, from, from + length, mode != PUNCH);
  }

  private void clear(int from, int to) {
    Arrays.fill(content, from, to, 0);
    Arrays.fill(reserved, from, to, false);
  }

  private void assertMatches() {
    assertThat(Arrays.mismatch(read(file), content)).as("first wrong byte").isEqualTo(-1);
    long allocated = 0;
    for (int at = 0; at < content.length; at++) {
      allocated += content[at] != 0 || reserved[at] ? 1 : 0;
    }
    assertThat(fs.stat(file).size()).isEqualTo(size);
    assertThat(fs.stat(file).content().allocatedBytes()).isEqualTo(allocated);
    assertThat((long) fs.stat(file).content().inlineBytes())
        .isEqualTo(Arrays.stream(content).filter(origin -> origin < 0).count());
  }

  private List<Extent> extents() {
    List<Extent> extents = new ArrayList<>();
    new StoredExtents(fs.store())
        .forEach(ExtentTable.Inodes.of(file), (_, extent) -> extents.add(extent));
    return extents;
  }

  private long[] read(InodeId inode) {
    long[] origins = new long[content.length];
    for (long at = 0; at < origins.length; ) {
      FileMap map = ((Answer.Map) fs.ask(new Query.GetFileMap(inode, at, origins.length))).map();
      map.segments().forEach(segment -> paint(origins, segment));
      at = map.end();
    }
    return origins;
  }

  /** An inline byte is its negated value, and any other its block and offset there. */
  private static void paint(long[] origins, Segment segment) {
    for (int i = 0; i < segment.length(); i++) {
      origins[(int) segment.offset() + i] =
          switch (segment) {
            case Extent extent -> (extent.block().value() << 32) + extent.blockOffset() + i;
            case InlineSegment inline -> -inline.data().asBuffer().get(i);
          };
    }
  }
}
