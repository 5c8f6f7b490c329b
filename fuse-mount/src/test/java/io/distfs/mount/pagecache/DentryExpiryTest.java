package io.distfs.mount.pagecache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.mount.pagecache.Beliefs.EntryResponse;
import io.distfs.mount.pagecache.PageCallers.Progress;
import io.distfs.mount.pagecache.PageCallers.State;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint.Entry;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** When an expiry counts, against a kernel whose caller sets the timeout late. */
class DentryExpiryTest {
  private static final InodeId FILE = new InodeId(34);
  private static final InodeId PARENT = new InodeId(17);
  private static final Entry NAME = entry("a");
  private static final int THREAD = 7;

  private final FakeKernel kernel = new FakeKernel();

  /** Its clock stands still, so no dentry times out. */
  private final ToldNames names = new ToldNames(100, () -> 0);

  private final DentryExpiry expiry = new DentryExpiry(kernel, kernel, names);

  private static final class FakeKernel implements KernelCache, PageCallers {
    final Set<Entry> valid = new HashSet<>();
    boolean canExpire = true;
    boolean isParentLocked;
    Runnable beforeExpiry = () -> {};
    BooleanSupplier isAtRest = () -> true;
    Supplier<Progress> progress = () -> new Progress(State.RUNNABLE, 0);

    @Override
    public boolean canExpire() {
      return canExpire;
    }

    @Override
    public Set<Entry> expireWithin(List<Entry> entries, Duration limit) {
      beforeExpiry.run();
      Set<Entry> expired = isParentLocked ? Set.of() : Set.copyOf(entries);
      valid.removeAll(expired);
      return expired;
    }

    @Override
    public boolean isAtRest(int thread) {
      return isAtRest.getAsBoolean();
    }

    @Override
    public Progress progressOf(int thread) {
      return progress.get();
    }

    @Override
    public boolean invalidate(InodeId inode, long offset, long length) {
      throw new AssertionError();
    }

    @Override
    public boolean raiseSize(InodeId inode, long size) {
      throw new AssertionError();
    }

    @Override
    public boolean mayBeFaulting(int thread, InodeId inode) {
      throw new AssertionError();
    }

    @Override
    public Sleep sleepOf(int thread) {
      throw new AssertionError();
    }

    @Override
    public Watch watch(long unique, int thread) {
      throw new AssertionError();
    }
  }

  private static Entry entry(String name) {
    return new Entry(PARENT, FileName.of(name));
  }

  private EntryResponse prepare(Entry entry, int thread) {
    EntryResponse response = new EntryResponse(thread);
    names.add(FILE, FileType.REGULAR, names.dentry(PARENT, entry.name(), response));
    return response;
  }

  private void lookUp(Entry entry) {
    prepare(entry, THREAD).sent();
    kernel.valid.add(entry);
  }

  private void rename(Entry from, Entry to) {
    EntryResponse response = new EntryResponse(THREAD);
    names.renamed(from, names.dentry(PARENT, to.name(), response));
    response.sent();
    kernel.valid.remove(from);
    kernel.valid.add(to);
  }

  private void assertExpires() {
    assertThat(expiry.expire(List.of(FILE))).containsExactly(FILE);
    assertThat(kernel.valid).isEmpty();
    assertThat(names.waitNanos(FILE)).isZero();
    assertThat(names.admitsCaching(PARENT, FileType.REGULAR)).isTrue();
  }

  private void assertLeftToTheTimeout() {
    assertThat(expiry.expire(List.of(FILE))).isEmpty();
    assertThat(names.waitNanos(FILE)).isPositive();
    assertThat(names.admitsCaching(PARENT, FileType.REGULAR)).isFalse();
  }

  @Test
  void everyLinkExpires() {
    lookUp(NAME);
    lookUp(entry("b"));
    assertExpires();
  }

  @Test
  void aCallerThatSleepsUntilItsResponseIsNotDone() {
    prepare(NAME, THREAD);
    assertLeftToTheTimeout();
  }

  @Test
  void aCallerThatGetsNoProcessorIsNotDone() {
    prepare(NAME, THREAD).sent();
    kernel.isAtRest = () -> false;
    assertLeftToTheTimeout();
  }

  @Test
  void theExpiryFollowsACallerThatRunsLate() {
    prepare(NAME, THREAD).sent();
    kernel.isAtRest = () -> !kernel.valid.add(NAME); // it runs after the first look
    kernel.beforeExpiry = () -> assertThat(kernel.valid).contains(NAME);
    assertExpires();
  }

  @Test
  void aCallerThatNeverSleepsIsDoneByItsProcessorTime() {
    lookUp(NAME);
    long[] cpuNanos = {0};
    kernel.isAtRest = () -> false;
    kernel.progress = () -> new Progress(State.RUNNABLE, cpuNanos[0] += 10_000_000);
    assertExpires();
  }

  @Test
  void anInvisibleCallerGetsTheMarginOfATimeout() {
    EntryResponse response = prepare(NAME, 0);
    response.sent();
    kernel.isAtRest = () -> false;
    kernel.progress = () -> Progress.UNKNOWN;
    kernel.beforeExpiry = () -> assertThat(response.isSentFor(KernelFiles.TICK)).isTrue();
    assertExpires();
  }

  @Test
  void theExpiryFollowsRenames() {
    lookUp(NAME);
    rename(NAME, entry("b"));
    rename(entry("b"), NAME);
    rename(NAME, entry("c"));
    rename(entry("c"), entry("d"));
    assertExpires();
  }

  @Test
  void aRenameThatOvertakesTheExpiryIsNoticed() {
    lookUp(NAME);
    kernel.beforeExpiry = () -> rename(NAME, entry("b"));
    assertLeftToTheTimeout();
  }

  @Test
  void aLockedParentLeavesTheTimeout() {
    lookUp(NAME);
    kernel.isParentLocked = true;
    assertLeftToTheTimeout();
  }

  @Test
  void anOldKernelLeavesTheTimeout() {
    lookUp(NAME);
    kernel.canExpire = false;
    assertLeftToTheTimeout();
  }

  @Test
  void tooManyDentriesLeaveTheTimeout() {
    for (int link = 0; link <= ToldNames.DENTRIES_MAX + 1; link++) {
      lookUp(entry("link" + link));
    }
    assertLeftToTheTimeout();
  }

  @Test
  void theDentriesOfAPredecessorOnlyTimeOut() {
    names.inherit(100);
    lookUp(NAME);
    assertThat(expiry.expire(List.of(FILE))).isEmpty();
    assertThat(names.waitNanos(FILE)).isPositive();
  }
}
