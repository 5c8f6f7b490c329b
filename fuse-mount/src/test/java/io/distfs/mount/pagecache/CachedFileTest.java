package io.distfs.mount.pagecache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.content.Ranges.Range;
import io.distfs.mount.pagecache.PageCallers.Progress;
import io.distfs.mount.pagecache.PageCallers.State;
import io.distfs.shared.libc.RawFile;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A file whose cached size is between 100 bytes and eight pages. */
class CachedFileTest {
  private static final int PAGE = RawFile.pageBytes();

  private final CachedFile file = new CachedFile(100, 8L * PAGE, _ -> inspect());
  private final CachedPages pages = file.pages;

  /** What each inspection of a thread finds; a further one fails. */
  private final Queue<Supplier<Progress>> inspections = new ArrayDeque<>();

  private Progress inspect() {
    return inspections.remove().get();
  }

  @Test
  void aLargerSizeWaitsUntilAThreadThatAReadBlocksHasRun() {
    assertThat(file.toldTo(1, 200)).isTrue();
    inspections.add(() -> new Progress(State.BLOCKED, 0));
    inspections.add(() -> new Progress(State.RUNNABLE, 10_000));
    inspections.add(() -> new Progress(State.RUNNABLE, 5_000_000));

    Runnable endRead = file.pending.beginRead();
    assertThat(file.toldTo(2, 300)).isTrue();
    endRead.run();

    assertThat(inspections).isEmpty();
  }

  @Test
  void noThreadIsInspectedForItsOwnSizesOrForOneThatIsNoLarger() {
    assertThat(file.toldTo(1, 200)).isTrue();
    assertThat(file.toldTo(1, 300)).isTrue();
    assertThat(file.toldTo(2, 300)).isTrue();
    assertThat(file.toldTo(3, 250)).isTrue();
  }

  @Test
  void aSizeIsStaleIfAReadEndsBelowItWhileItWaits() {
    assertThat(file.toldTo(1, 8L * PAGE)).isTrue();
    var read = new ShortReads.Read(new ShortReads.Origin(3, 0), 8L * PAGE, PAGE);
    inspections.add(
        () -> {
          var _ = file.ask(reads -> reads.decide(read, 1, true, CachedFile.now()));
          return new Progress(State.IDLE, 0);
        });

    assertThat(file.toldTo(2, 9L * PAGE)).isFalse();
  }

  @Test
  void onlyBytesBeyondTheLeastCachedSizeAreExposed() {
    pages.read(0, PAGE, 100, 0);
    assertThat(pages.exposedRanges()).isEmpty();

    pages.read(0, PAGE, 101, 0);
    assertThat(pages.exposedRanges()).containsExactly(new Range(0, PAGE));
  }

  @Test
  void aPageThatIsReadDuringAnInvalidationOutlastsIt() {
    pages.read(0, PAGE, PAGE, 0);
    boolean _ =
        file.invalidate(
            0,
            PageSet.END,
            () -> {
              pages.read(0, PAGE, PAGE, 0);
              return true;
            });
    assertThat(pages.mayBeFilled(0)).isTrue();

    boolean _ = file.invalidate(0, PageSet.END, () -> true);
    assertThat(pages.mayBeFilled(0)).isFalse();
    assertThat(pages.exposedRanges()).isEmpty();
  }

  @Test
  void aSmallerSizeThatIsNotProcessedYetLimitsARaise() {
    pages.told(50, 0);
    pages.raised(200, 1);
    assertThat(pages.mayExceedSize(51)).isTrue();

    for (long nanos = 0; nanos <= 2 * ShortReads.SETTLE_NANOS; nanos += ShortReads.ENTRY_NANOS) {
      pages.told(200, nanos);
    }
    pages.raised(200, 2 * ShortReads.SETTLE_NANOS);
    assertThat(pages.mayExceedSize(200)).isFalse();
  }

  @Test
  void theKernelSkipsReadaheadAfterAPartialWriteAndBeyondANewEnd() {
    pages.written(PAGE, 3L * PAGE + 1);
    assertThat(pages.isReadAhead(2L * PAGE, 0)).isTrue();
    assertThat(pages.isReadAhead(3L * PAGE, 0)).isFalse();

    pages.told(PAGE, 0);
    assertThat(pages.isReadAhead(0, 1)).isTrue();
    assertThat(pages.isReadAhead(PAGE, 1)).isFalse();
  }

  @Test
  void aSetOfPagesStaysSmallAndLosesNone() {
    PageSet set = new PageSet();
    long[] offsets = new SplittableRandom(1).longs(5000, 0, 1L << 40).toArray();
    for (long offset : offsets) {
      set.add(offset, offset + 1);
      assertThat(set.ranges()).hasSizeLessThan(70);
    }

    for (long offset : offsets) {
      assertThat(set.intersects(offset, offset + 1)).isTrue();
    }
  }
}
