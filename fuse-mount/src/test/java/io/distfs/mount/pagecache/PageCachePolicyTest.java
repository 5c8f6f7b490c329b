package io.distfs.mount.pagecache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import org.junit.jupiter.api.Test;

/** When the kernel may keep the pages of a file that is opened again. */
class PageCachePolicyTest {
  private static final InodeId FILE = new InodeId(7);

  /** The first version that somebody else has not made, and the last. */
  private long ownAfter;

  private long ownUpTo;

  private final PageCachePolicy policy =
      new PageCachePolicy(
          false, (_, after, upTo) -> after == upTo || (ownAfter <= after && upTo <= ownUpTo));

  private boolean keepsAtOpen(long handle, long version) {
    return keepsAtOpen(handle, version, false);
  }

  private boolean keepsAtOpen(long handle, long version, boolean lost) {
    return policy.keepAtOpen(handle, attributes(version), lost);
  }

  private static Attributes attributes(long version) {
    return attributes(FILE, version);
  }

  private static Attributes attributes(InodeId inode, long version) {
    Timestamp then = Timestamp.EPOCH;
    return new Attributes(
        inode,
        0100644,
        1,
        0,
        0,
        0,
        3,
        new Attributes.Content(3, 3, version),
        new Attributes.Times(then, then, then, then),
        version);
  }

  /** Others write to them now, and must not find them gone. */
  @Test
  void pagesOfContentThatOnlyThisMountHasChangedAreKept() {
    assertThat(keepsAtOpen(1, 1)).isFalse();
    policy.used(1);
    ownAfter = 1;
    ownUpTo = 4;
    assertThat(keepsAtOpen(2, 3)).isTrue();
    assertThat(policy.isCurrent(attributes(4))).isTrue();
    ownAfter = 5; // what came between is of another mount
    ownUpTo = 6;
    assertThat(keepsAtOpen(3, 6)).isFalse();
  }

  @Test
  void secondPassOverManyFilesKeepsAllPages() {
    int files = 70_000;
    for (int i = 0; i < 2 * files; i++) {
      assertThat(policy.keepAtOpen(i, attributes(new InodeId(2 + i % files), 1), false))
          .isEqualTo(i >= files);
      policy.used(i);
    }
  }

  @Test
  void pagesOfTheSameContentAreKept() {
    assertThat(keepsAtOpen(1, 1)).isFalse();
    policy.used(1);
    assertThat(keepsAtOpen(2, 1)).isTrue();
    assertThat(keepsAtOpen(3, 2)).isFalse();
  }

  @Test
  void pagesWithBytesThatWereLostAreDroppedOnce() {
    assertThat(keepsAtOpen(1, 1)).isFalse();
    policy.used(1);
    assertThat(keepsAtOpen(2, 1, true)).isFalse();
    assertThat(keepsAtOpen(3, 1)).isFalse();
    policy.used(3);
    assertThat(keepsAtOpen(4, 1)).isTrue();
  }

  /** The kernel may take long to drop the pages of a large file. */
  @Test
  void pagesThatAnOpenBeforeIsAboutToDropAreNotKept() {
    assertThat(keepsAtOpen(1, 1)).isFalse();
    assertThat(keepsAtOpen(2, 1)).isFalse();
    policy.used(2);
    assertThat(keepsAtOpen(3, 1)).isTrue();
  }

  @Test
  void anOpenOfOlderContentSaysNothingOfNewer() {
    assertThat(keepsAtOpen(1, 1)).isFalse();
    assertThat(keepsAtOpen(2, 2)).isFalse();
    policy.used(1);
    assertThat(keepsAtOpen(3, 2)).isFalse();
    policy.used(3);
    policy.used(3);
    assertThat(keepsAtOpen(4, 2)).isTrue();
  }

  /** What is appended past the page cache changes the content only when it is flushed. */
  @Test
  void pagesThatMayBeStaleAreDroppedThoughTheContentCountsAsTheSame() {
    assertThat(keepsAtOpen(1, 1)).isFalse();
    policy.used(1);
    policy.mayBeStale(FILE);
    assertThat(keepsAtOpen(2, 1)).isFalse();
    policy.used(2);
    assertThat(keepsAtOpen(3, 1)).isTrue();
  }

  @Test
  void openThatTheKernelDidNotTakeHasDroppedNothing() {
    assertThat(keepsAtOpen(1, 1)).isFalse();
    policy.notOpened(1, FILE);
    assertThat(keepsAtOpen(2, 1)).isFalse();
  }
}
