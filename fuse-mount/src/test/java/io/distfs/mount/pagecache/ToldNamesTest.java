package io.distfs.mount.pagecache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.mount.pagecache.Beliefs.EntryResponse;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** For how long the kernel may still believe names, and when it is to believe none. */
class ToldNamesTest {
  private static final InodeId ONE = new InodeId(1);
  private static final InodeId OTHER = new InodeId(2);
  private static final InodeId PARENT = new InodeId(3);
  private final AtomicLong clock = new AtomicLong(-50);
  private final ToldNames names = new ToldNames(100, clock::get);

  private void lookUp(InodeId inode) {
    names.add(inode, FileType.REGULAR, names.dentry(PARENT, null, new EntryResponse(7)));
  }

  @Test
  void aNameIsBelievedFromWhenItWasToldLast() {
    assertThat(names.waitNanos(ONE)).isZero();
    lookUp(ONE);
    clock.addAndGet(70);
    assertThat(names.waitNanos(ONE)).isEqualTo(30);
    lookUp(ONE);
    clock.addAndGet(70);
    lookUp(OTHER);
    assertThat(names.waitNanos(ONE)).isEqualTo(30);
    clock.addAndGet(31);
    assertThat(names.waitNanos(ONE)).isZero();
    assertThat(names.waitNanos(OTHER)).isEqualTo(69);
  }

  @Test
  void whatIsToldWithoutANameMayBeOnItsWayAllTheSame() {
    lookUp(ONE);
    clock.addAndGet(70);
    names.add(ONE, FileType.REGULAR, null);
    assertThat(names.waitNanos(ONE)).isEqualTo(30);
    clock.addAndGet(70);
    assertThat(names.waitNanos(ONE)).isZero();
    assertThat(names.isFresh(ONE)).isTrue();
    clock.addAndGet(31);
    assertThat(names.isFresh(ONE)).isFalse();
  }

  @Test
  void onlyARemovalSuspendsCachingAndOnlyForFilesOfItsDirectory() {
    lookUp(ONE);
    assertThat(names.waitNanos(ONE)).isPositive();
    assertThat(names.admitsCaching(PARENT, FileType.REGULAR)).isTrue();

    names.suspendParents(ONE);

    assertThat(names.admitsCaching(PARENT, FileType.REGULAR)).isFalse();
    assertThat(names.admitsCaching(PARENT, FileType.DIRECTORY)).isTrue();
    assertThat(names.admitsCaching(OTHER, FileType.REGULAR)).isTrue();
    clock.addAndGet(TimeUnit.MINUTES.toNanos(1));
    assertThat(names.admitsCaching(PARENT, FileType.REGULAR)).isTrue();
  }
}
