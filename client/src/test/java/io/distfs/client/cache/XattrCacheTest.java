package io.distfs.client.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.fake.FakeClock;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.InodeId;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What is believed of extended attributes, and for how long. */
class XattrCacheTest {
  private static final InodeId INODE = InodeId.ROOT;
  private static final ByteString NAME = ByteString.of("user.a");
  private static final Optional<ByteString> VALUE = Optional.of(ByteString.of("1"));

  private final FakeClock clock = new FakeClock();
  private final XattrCache cache =
      new XattrCache(clock, Validity.ofNanos(clock, Duration.ofSeconds(1).toNanos()));

  @Test
  void anAnswerIsBelievedForItsTime() {
    cache.learn(INODE, NAME, VALUE, clock.nanos());
    assertThat(cache.get(INODE, NAME)).isEqualTo(VALUE);
    clock.advance(Duration.ofSeconds(1));
    assertThat(cache.get(INODE, NAME)).isNull();
  }

  @Test
  void anAnswerThatWasOnItsWayDuringAChangeIsNotBelieved() {
    long asked = clock.nanos();
    clock.advance(Duration.ofMillis(1));
    cache.forget(INODE);
    cache.learn(INODE, NAME, VALUE, asked);
    assertThat(cache.get(INODE, NAME)).isNull();
  }

  @Test
  void largeValuesOfManyInodesTakeLittleMemory() {
    int length = 4000;
    int inodes = 2 * (int) HeapShare.XATTRS.bytes() / length;
    for (int i = 1; i <= inodes; i++) {
      Optional<ByteString> value = Optional.of(ByteString.wrap(new byte[length]));
      cache.learn(new InodeId(i), NAME, value, clock.nanos());
    }
    long known = 0;
    for (int i = 1; i <= inodes; i++) {
      known += cache.get(new InodeId(i), NAME) == null ? 0 : 1;
    }
    assertThat(known * length)
        .isBetween(HeapShare.XATTRS.bytes() * 9L / 10, HeapShare.XATTRS.bytes());
    assertThat(cache.get(new InodeId(inodes), NAME)).isNotNull();
  }

  @Test
  void forgottenValuesDoNotCount() {
    cache.learn(INODE, NAME, VALUE, clock.nanos());
    Optional<ByteString> large = Optional.of(ByteString.wrap(new byte[4000]));
    for (int i = 0; i < 2 * (int) HeapShare.XATTRS.bytes() / 4000; i++) {
      cache.learn(new InodeId(100), NAME, large, clock.nanos());
      cache.forget(new InodeId(100));
    }
    assertThat(cache.get(INODE, NAME)).isEqualTo(VALUE);
  }
}
