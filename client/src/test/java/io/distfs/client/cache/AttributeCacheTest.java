package io.distfs.client.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.fake.FakeClock;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What is believed of attributes, and for how long. */
class AttributeCacheTest {
  private static final InodeId INODE = InodeId.ROOT;

  private final FakeClock clock = new FakeClock();
  private final AttributeCache cache =
      new AttributeCache(clock, Validity.ofNanos(clock, Duration.ofSeconds(1).toNanos()));

  @Test
  void whatHasNoExtendedAttributesIsBelievedToHaveNoneForItsTime() {
    Attributes _ = cache.put(attributes(1, true), clock.nanos(), false);
    assertThat(cache.isBare(INODE)).isTrue();
    clock.advance(Duration.ofSeconds(1));
    assertThat(cache.isBare(INODE)).isFalse();
  }

  @Test
  void attributesThatSayNothingOfExtendedAttributesAreNotTakenForNone() {
    Attributes _ = cache.put(attributes(1, false), clock.nanos(), false);
    assertThat(cache.isBare(INODE)).isFalse();
  }

  @Test
  void anAnswerThatWasOnItsWayDuringAnOwnChangeIsNotBelieved() {
    long asked = clock.nanos();
    clock.advance(Duration.ofMillis(1));
    cache.invalidate(INODE);
    Attributes _ = cache.put(attributes(1, true), asked, false);
    assertThat(cache.get(INODE)).isNull();
    assertThat(cache.isBare(INODE)).isFalse();
    clock.advance(Duration.ofMillis(1));
    Attributes _ = cache.put(attributes(2, true), clock.nanos(), false);
    assertThat(cache.isBare(INODE)).isTrue();
  }

  @Test
  void anAnswerThatWasOnItsWayDuringAChangeOfWhatWasKnownIsNotBelieved() {
    Attributes _ = cache.put(attributes(1, false), clock.nanos(), false);
    long asked = clock.nanos();
    clock.advance(Duration.ofMillis(1));
    cache.invalidate(INODE);
    Attributes _ = cache.put(attributes(1, false), asked, false);
    assertThat(cache.get(INODE)).isNull();
  }

  @Test
  void invalidatingOtherInodesSparesAResponseInFlight() {
    long sent = clock.nanos();
    clock.advance(Duration.ofMillis(1));
    invalidateOthers(10_000);
    Attributes _ = cache.put(attributes(1, true), sent, false);
    assertThat(cache.get(INODE)).isNotNull();
  }

  @Test
  void invalidationOutlastsAnyNumberOfOthers() {
    long sent = clock.nanos();
    clock.advance(Duration.ofMillis(1));
    cache.invalidate(INODE);
    invalidateOthers(100_000);
    Attributes _ = cache.put(attributes(1, true), sent, false);
    assertThat(cache.get(INODE)).isNull();
  }

  private void invalidateOthers(int count) {
    LongStream.range(2, 2L + count).mapToObj(InodeId::new).forEach(cache::invalidate);
  }

  @Test
  void anOlderVersionDoesNotReplaceANewerOne() {
    Attributes newer = cache.put(attributes(2, false), clock.nanos(), false);
    assertThat(cache.put(attributes(1, true), clock.nanos(), false)).isSameAs(newer);
    assertThat(cache.isBare(INODE)).isFalse();
  }

  private static Attributes attributes(long version, boolean bare) {
    Timestamp time = Timestamp.EPOCH;
    return new Attributes(
        INODE,
        0100644,
        1,
        0,
        0,
        0,
        0,
        Attributes.Content.NONE,
        new Attributes.Times(time, time, time, time),
        version,
        bare,
        0);
  }
}
