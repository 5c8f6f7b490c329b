package io.distfs.client.vfs;

import io.distfs.shared.Supported;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Hears what a front end must not answer out of caches of its own any more, such as the kernel's
 * pages. Called on the thread of the operation that made it so, before that returns, with nothing
 * locked; where it throws, the operation fails with that.
 */
@FunctionalInterface
@Supported
public interface InvalidationListener {
  /**
   * Others may have changed attributes and content of this inode.
   *
   * @param isLost whether bytes written here are lost, which a cache may still hold
   */
  void invalidated(InodeId inode, boolean isLost);

  /** Whether {@link #recalled} has an effect: else nothing is believed for longer than a moment. */
  default boolean takesRecalls() {
    return false;
  }

  /**
   * A lease is wanted back, and still counts: may wait a moment for those who are just using it.
   */
  default void beforeRecall(InodeId inode) {}

  /**
   * Somebody else is about to change this inode: nothing of it is to be answered any more without
   * asking.
   *
   * @return for how many nanoseconds a name of it may still be believed
   */
  default long recalled(InodeId inode) {
    return 0;
  }

  /**
   * As {@link #recalled}, for a change that leaves the content alone. The content of an open file
   * may stay cached until the next {@link #recalled}.
   *
   * @return empty if no content is to stay; {@link #recalled} is then called instead
   */
  default OptionalLong attributesRecalled(InodeId inode) {
    return OptionalLong.empty();
  }

  /**
   * Another client waits to unlink or rename these inodes, whose directory entries {@link
   * #recalled} has just reported as cached. May take a moment to invalidate those entries.
   *
   * @return the inodes of which no entry is cached any more
   */
  default Set<InodeId> entriesRecalled(List<InodeId> inodes) {
    return Set.of();
  }

  /**
   * As {@link #recalled} of a directory.
   *
   * @deprecated never called
   */
  @Deprecated
  default long directoryRecalled(InodeId directory) {
    return recalled(directory);
  }

  /**
   * A change made through this front end may have happened, though it was told that it failed.
   *
   * @param contentToo whether it was one of the content, not of attributes only
   */
  default void doubted(InodeId inode, boolean contentToo) {}

  /** As {@link #doubted(InodeId, boolean)} for where a name leads, or that it leads nowhere. */
  default void doubted(InodeId parent, FileName name) {}
}
