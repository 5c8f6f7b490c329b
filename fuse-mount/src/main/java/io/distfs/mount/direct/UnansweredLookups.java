package io.distfs.mount.direct;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Inodes whose names the kernel asked for while no server answered. It takes most of what a lookup
 * fails with for the end of the name, and unmounts for good what somebody has mounted there or
 * below. So it is told what the name last led to, not to be believed any longer; then it asks for
 * the inode's attributes, and that fails, at once: the caller has waited, and hears why.
 * Thread-safe.
 */
final class UnansweredLookups {
  /** By then the kernel has asked. */
  private static final long RECENT_NANOS = 1_000_000_000;

  private final Map<InodeId, Long> since = new ConcurrentHashMap<>();
  private final LongSupplier nanoClock;

  UnansweredLookups(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** The kernel is about to hear of an inode that nobody has vouched for. */
  void add(InodeId inode) {
    long now = nanoClock.getAsLong();
    since.values().removeIf(then -> now - then >= RECENT_NANOS);
    since.put(inode, now);
  }

  /** Before an inode's attributes are asked for: ETIMEDOUT, once, if its name just was in vain. */
  void requireAnswered(InodeId inode) {
    Long then = since.isEmpty() ? null : since.remove(inode);
    if (then != null && nanoClock.getAsLong() - then < RECENT_NANOS) {
      throw new FsException(
          Errno.ETIMEDOUT, "no server has responded for the name of inode " + inode);
    }
  }
}
