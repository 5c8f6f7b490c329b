package io.distfs.server.offload;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.StorageClass;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The objects that gateways could not read, until the leader has read them itself: a report may be
 * stale, or come from a passing fault. What does not fit is reported again by the next read, or
 * found by the scrub. Thread-safe.
 */
public final class SuspectObjects {
  private static final int COUNT_MAX = 1024;

  private final Set<StoreListing.Row> rows = ConcurrentHashMap.newKeySet();

  /** Ignores a block that is not in a store, or is known to be damaged. */
  public void add(BlockInfo block) {
    if (block.location() instanceof Location.Stored at && !at.isBad() && rows.size() < COUNT_MAX) {
      rows.add(new StoreListing.Row(block, at, false));
    }
  }

  List<StoreListing.Row> take(StorageClass.InStore store) {
    List<StoreListing.Row> taken =
        rows.stream().filter(row -> row.at().store().equals(store)).toList();
    taken.forEach(rows::remove);
    return taken;
  }
}
