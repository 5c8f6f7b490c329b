package io.distfs.mount.pagecache;

import static io.distfs.mount.pagecache.ShortReads.SETTLE_NANOS;
import static io.distfs.mount.pagecache.ShortReads.Verdict.LOWER;
import static io.distfs.mount.pagecache.ShortReads.Verdict.OVERTAKEN;
import static io.distfs.mount.pagecache.ShortReads.Verdict.SEND;
import static io.distfs.mount.pagecache.ShortReads.Verdict.WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.mount.pagecache.ShortReads.Origin;
import io.distfs.mount.pagecache.ShortReads.Read;
import io.distfs.mount.pagecache.ShortReads.Verdict;
import io.distfs.shared.libc.RawFile;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** A file whose cached size is eight pages. */
class ShortReadsTest {
  private static final int PAGE = RawFile.pageBytes();
  private static final int READER = 1;
  private static final int OTHER = 2;

  private final ShortReads reads = new ShortReads(8L * PAGE);
  private long now;

  private Origin from(int thread) {
    return new Origin(thread, ++now);
  }

  private Read pages(int first, int count) {
    return new Read(from(READER), (long) first * PAGE, count * PAGE);
  }

  private Verdict decide(Read read, int count) {
    return reads.decide(read, count, true, ++now);
  }

  private void lower(Read read, int count) {
    assertThat(decide(read, count)).isEqualTo(LOWER);
    reads.sent(read, ++now);
  }

  private void invalidate(boolean allPages) {
    long begun = ++now;
    assertThat(reads.tryBeginInvalidation(begun)).isTrue();
    reads.endInvalidation(allPages, begun, ++now);
  }

  private void write(int thread) {
    Origin write = from(thread);
    assertThat(reads.tryBeginChange(write, ++now)).isTrue();
    reads.endChange(write, ++now);
  }

  @Test
  void aReadThatCannotLowerTheSizeNeedsOnlyALease() {
    assertThat(reads.tryBeginInvalidation(now)).isTrue();

    assertThat(decide(pages(0, 4), 4 * PAGE)).isEqualTo(SEND);
    assertThat(decide(pages(6, 4), 2 * PAGE)).isEqualTo(SEND);
    assertThat(reads.decide(pages(0, 1), PAGE, false, now)).isEqualTo(WAIT);
  }

  @Test
  void aReadBesideAnInvalidationIsOvertaken() {
    assertThat(reads.tryBeginInvalidation(now)).isTrue();

    assertThat(decide(pages(0, 1), 0)).isEqualTo(OVERTAKEN);
  }

  @Test
  void anInvalidationOfAllPagesThatHasEndedOvertakesNothing() {
    assertThat(reads.tryTell(8L * PAGE, ++now)).isTrue();
    invalidate(false);
    invalidate(true);

    assertThat(decide(pages(0, 1), 0)).isEqualTo(LOWER);
  }

  @Test
  void anInvalidationOfAttributesMayOvertakeAReadThatArrivesLater() {
    invalidate(false);

    assertThat(decide(pages(0, 1), 0)).isEqualTo(OVERTAKEN);
    reads.endTurn();
    now += SETTLE_NANOS;
    assertThat(decide(pages(0, 1), 0)).isEqualTo(LOWER);
  }

  @Test
  void laterAttributesDoNotHideThoseThatOvertookASlowRead() {
    Read slow = pages(0, 1);
    assertThat(reads.tryTell(8L * PAGE, ++now)).isTrue();
    now += 2 * SETTLE_NANOS;
    assertThat(reads.tryTell(5, ++now)).isTrue();

    assertThat(decide(slow, 5)).isEqualTo(OVERTAKEN);
    reads.endTurn();
    assertThat(decide(pages(0, 1), 5)).isEqualTo(LOWER);
  }

  @Test
  void aWriteOvertakesOnlyTheReadsOfOtherThreads() {
    write(OTHER);
    assertThat(decide(pages(0, 1), 0)).isEqualTo(OVERTAKEN);
    reads.endTurn();

    write(READER);
    assertThat(decide(pages(0, 1), 0)).isEqualTo(LOWER);
  }

  @Test
  void afterAnEmptyResponseReadaheadOfEarlierPagesIsOvertaken() {
    lower(pages(4, 1), 0);

    assertThat(decide(pages(0, 4), 4 * PAGE)).isEqualTo(SEND);
    Read last = pages(0, 4);
    assertThat(decide(last, 4 * PAGE - 1)).isEqualTo(WAIT);
    now += SETTLE_NANOS;
    assertThat(decide(last, 4 * PAGE - 1)).isEqualTo(OVERTAKEN);
  }

  @Test
  void readaheadThatArrivesLateDoesNotEndTheTurnOfItsThread() {
    lower(pages(2, 1), 0);
    assertThat(decide(pages(0, 2), 2 * PAGE)).isEqualTo(SEND);
    for (Read late : new Read[] {pages(4, 3), pages(7, 1)}) {
      assertThat(reads.bytesToRepeat(late, ++now)).isNull();
      assertThat(decide(late, 0)).isEqualTo(WAIT);
    }
  }

  @Test
  void aRepetitionGetsTheBytesOfTheRefusedReadWhileTheTurnLasts() {
    invalidate(false);
    byte[] found = new byte[PAGE + 1];
    found[PAGE] = 7;
    assertThat(decide(pages(0, 3), found.length)).isEqualTo(OVERTAKEN);
    reads.refused(pages(0, 3), ByteBuffer.wrap(found), ++now);

    assertThat(reads.bytesToRepeat(pages(0, 1), ++now)).isEqualTo(ByteBuffer.allocate(PAGE));
    assertThat(reads.bytesToRepeat(pages(1, 1), ++now)).isEqualTo(ByteBuffer.wrap(new byte[] {7}));
    assertThat(reads.bytesToRepeat(pages(2, 1), ++now)).isEqualTo(ByteBuffer.allocate(0));
    assertThat(reads.bytesToRepeat(pages(3, 1), ++now)).isNull();
    assertThat(reads.bytesToRepeat(pages(0, 1), now + ShortReads.SETTLE_NANOS)).isNull();
  }

  @Test
  void allReadaheadBeyondTheEndIsRefusedInOneTurn() {
    for (int first : new int[] {6, 2, 4}) {
      assertThat(decide(pages(first, 2), 0)).isEqualTo(LOWER);
      reads.refused(pages(first, 2), ByteBuffer.allocate(0), ++now);
    }
    assertThat(reads.bytesToRepeat(pages(1, 1), ++now)).isNull();
    assertThat(reads.bytesToRepeat(pages(7, 1), ++now)).isEqualTo(ByteBuffer.allocate(0));
    assertThat(reads.tryTell(3L * PAGE, ++now)).isFalse();
    assertThat(decide(pages(2, 1), 0)).isEqualTo(LOWER);
  }

  @Test
  void readaheadThatJoinsARefusalNeedsALeaseAndKeepsItsBytes() {
    invalidate(false);
    assertThat(decide(pages(0, 2), 1)).isEqualTo(OVERTAKEN);
    reads.refused(pages(0, 2), ByteBuffer.wrap(new byte[] {7}), ++now);
    assertThat(reads.decide(pages(2, 2), 0, false, ++now)).isEqualTo(WAIT);
    assertThat(decide(pages(2, 2), 0)).isEqualTo(OVERTAKEN);
    reads.refused(pages(2, 2), ByteBuffer.allocate(0), ++now);
    assertThat(reads.bytesToRepeat(pages(0, 1), ++now)).isEqualTo(ByteBuffer.wrap(new byte[] {7}));
  }

  @Test
  void aRepetitionThatYieldsLeavesTheTurnToThatOfAnEarlierPage() {
    invalidate(false);
    assertThat(decide(pages(0, 4), PAGE)).isEqualTo(OVERTAKEN);
    reads.refused(pages(0, 4), ByteBuffer.allocate(PAGE), ++now);
    now += ShortReads.SETTLE_NANOS * 3 / 4;
    assertThat(reads.decide(pages(2, 1), 0, false, ++now)).isEqualTo(LOWER);

    reads.endTurn();

    assertThat(reads.tryBeginInvalidation(++now)).isFalse();
    assertThat(reads.decide(pages(1, 1), 0, false, ++now)).isEqualTo(LOWER);
  }

  @Test
  void nothingOvertakesTheRepetitionOfARefusedRead() {
    invalidate(false);
    Read first = pages(0, 1);
    assertThat(decide(first, 0)).isEqualTo(OVERTAKEN);
    reads.refused(first, ByteBuffer.allocate(0), ++now);

    assertThat(reads.tryBeginInvalidation(++now)).isFalse();
    assertThat(reads.tryBeginChange(from(READER), ++now)).isFalse();
    assertThat(reads.tryTell(PAGE, ++now)).isFalse();
    assertThat(reads.tryTell(0, ++now)).isTrue();
    assertThat(decide(pages(3, 1), 0)).isEqualTo(WAIT);
    assertThat(reads.decide(pages(0, 1), 0, false, ++now)).isEqualTo(LOWER);
  }

  @Test
  void aTurnEndsWithTheNextRequestOfItsThreadOrWithTime() {
    lower(pages(4, 1), 0);
    assertThat(reads.tryBeginChange(from(OTHER), ++now)).isFalse();
    write(READER);

    now += SETTLE_NANOS;
    lower(pages(2, 1), 5);
    assertThat(reads.tryBeginInvalidation(++now)).isFalse();
    assertThat(reads.tryBeginInvalidation(now + SETTLE_NANOS)).isTrue();
    assertThat(reads.closed()).isEqualTo(2L * PAGE + 5);
  }

  @Test
  void readaheadLowersTheSizeAtOnce() {
    lower(pages(0, 4), 5);

    assertThat(reads.tryBeginInvalidation(++now)).isTrue();
    assertThat(decide(pages(0, 1), 5)).isEqualTo(SEND);
  }

  @Test
  void aShortReadWaitsUntilALocalTruncationIsProcessed() {
    Origin truncation = from(OTHER);
    assertThat(reads.tryBeginChange(truncation, ++now)).isTrue();
    assertThat(decide(pages(0, 1), 5)).isEqualTo(WAIT);
    reads.truncated(truncation, 5, ++now);
    reads.endChange(truncation, ++now);
    assertThat(decide(pages(0, 1), 5)).isEqualTo(WAIT);

    now += SETTLE_NANOS;
    assertThat(decide(pages(0, 1), 5)).isEqualTo(SEND);
  }
}
