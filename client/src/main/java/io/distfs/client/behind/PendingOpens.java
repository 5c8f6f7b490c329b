package io.distfs.client.behind;

import io.distfs.client.lease.WriteLeases;
import io.distfs.shared.id.InodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The files that an open for writing has created or truncated, until that is committed or the file
 * is closed. Confined to the lock of {@link WriteBehind}; no larger than its queue.
 *
 * <p>Where close(2) waits for the commit, changes of their attributes may be left to it. FUSE does
 * not tell fchmod(2) from chmod(2), so this is not done for every open file: a log can stay open
 * for months.
 */
final class PendingOpens {
  private final WriteLeases leases;
  private final Set<InodeId> files = new HashSet<>();

  PendingOpens(WriteLeases leases) {
    this.leases = leases;
  }

  /** Does nothing if the open's change is committed already. */
  void add(InodeId file) {
    if (leases.isAhead(List.of(file))) {
      files.add(file);
    }
  }

  boolean contains(InodeId file) {
    return files.contains(file);
  }

  void remove(InodeId file) {
    files.remove(file);
  }
}
