package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import java.util.BitSet;
import java.util.function.BiConsumer;

/**
 * Finds the leases within deleted snapshots, whose recall gives open files ESTALE. It takes a
 * window at a time: after a backup a mount holds hundreds of thousands, and recalls that a change
 * waits for would queue behind them. Not thread-safe.
 */
final class DeletedSnapshots {
  /** Leases that are recalled and not yet released still count towards it. */
  static final int WINDOW = 2048;

  private final BitSet slots = new BitSet();

  void add(long snapshot) {
    slots.set(SnapshotIds.slot(snapshot));
  }

  /** Passes on the next window; forgets a snapshot once it has no lease left. */
  void sweep(LeaseHolders holders, BiConsumer<InodeId, LeaseHolders.Holder> recall) {
    int left = WINDOW;
    for (int slot = slots.nextSetBit(0); slot >= 0 && left > 0; slot = slots.nextSetBit(slot + 1)) {
      InodeId first = SnapshotIds.of(slot, new InodeId(0));
      InodeId last = SnapshotIds.of(slot, new InodeId(SnapshotIds.INODE_MAX));
      int found = holders.forFirst(first, last, left, recall);
      slots.set(slot, found > 0);
      left -= found;
    }
  }
}
