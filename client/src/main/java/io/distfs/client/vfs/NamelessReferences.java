package io.distfs.client.vfs;

import io.distfs.shared.Supported;
import io.distfs.shared.id.InodeId;
import java.util.Collection;
import java.util.Set;

/**
 * Knows what a front end refers to without having it open, as Linux does for a working folder, for
 * what is mounted elsewhere or opened with O_PATH, and for a fifo. Only asked about inodes that
 * have lost their last name: they are few, where the kernel remembers hundreds of thousands.
 */
@FunctionalInterface
@Supported
public interface NamelessReferences {
  /**
   * Which of these inodes without a name somebody still refers to. Those that are merely cached are
   * dropped. Who ceases to refer to one that was told calls {@link Vfs#forgotten}.
   *
   * @param removedHere among others, those whose last name was removed through this front end: of
   *     them it has cached none
   */
  Set<InodeId> among(Collection<InodeId> nameless, Set<InodeId> removedHere);
}
