package io.distfs.server.lease;

import io.distfs.shared.id.SnapshotIds;
import java.util.BitSet;

/**
 * Finds the leases within deleted snapshots, a window at a time: after a backup a mount holds
 * hundreds of thousands, and recalls that a change waits for would queue behind them. Not
 * thread-safe.
 */
final class DeletedSnapshots {
  /** Leases that are recalled and not yet released still count towards it. */
  static final int WINDOW = 2048;

  private final BitSet slots = new BitSet();
  private int found;

  void add(long snapshot) {
    slots.set(SnapshotIds.slot(snapshot));
  }

  /** Passes on the next window; forgets the snapshots once no such lease is left. */
  void sweep(LeaseHolders holders, LeaseHolders.Pair recall) {
    if (slots.isEmpty()) {
      return;
    }
    found = 0;
    int _ =
        holders.forSome(
            0,
            Integer.MAX_VALUE,
            (inode, holder) -> {
              if (SnapshotIds.isVirtual(inode)
                  && slots.get(SnapshotIds.slot(inode))
                  && found++ < WINDOW) {
                recall.accept(inode, holder);
              }
            });
    if (found == 0) {
      slots.clear();
    }
  }
}
