package io.distfs.client.vfs;

import io.distfs.client.file.FileTransfer;
import io.distfs.client.file.OpenDescriptor;
import io.distfs.client.journal.InheritedState;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.id.InodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Rebuilds a predecessor's handles, without permission checks or queries. Not thread-safe. */
final class Reopener {
  private final FileTransfer files;
  private final Listings listings;
  private final OpenLimit limit;
  private final Map<StateRecord.Key, StateRecord> cursors = new HashMap<>();

  Reopener(InheritedState left, FileTransfer files, Listings listings, OpenLimit limit) {
    this.files = files;
    this.listings = listings;
    this.limit = limit;
    left.all(StateRecord.ErrorCursor.class).forEach(cursor -> cursors.put(cursor.key(), cursor));
    left.all(StateRecord.LossCursor.class).forEach(cursor -> cursors.put(cursor.key(), cursor));
  }

  Vfs.OpenFile file(StateRecord.Open open) {
    StateRecord.ErrorCursor errors =
        cursors.remove(StateRecord.ErrorCursor.key(open.number()))
                instanceof StateRecord.ErrorCursor found
            ? found
            : new StateRecord.ErrorCursor(open.number(), 0, 0, 0, 0);
    OpenDescriptor descriptor =
        limit.open(() -> files.reopen(open, errors, takeLosses(open.inode(), open.number())));
    return OpenHandle.of(descriptor, open.number(), open.flags(), open.onlyAppends());
  }

  Vfs.OpenDirectory directory(InodeId inode) {
    return limit.open(() -> listings.reopen(takeLosses(inode, 0)));
  }

  private StateRecord.LossCursor takeLosses(InodeId inode, long open) {
    return cursors.remove(StateRecord.LossCursor.key(inode, open))
            instanceof StateRecord.LossCursor found
        ? found
        : new StateRecord.LossCursor(inode, open, 0);
  }

  /** The records of opens that were beginning or ending when the predecessor stopped. */
  Set<StateRecord.Key> unclaimed() {
    return cursors.keySet();
  }
}
