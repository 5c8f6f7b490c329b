package io.distfs.server.assembly;

import io.distfs.server.cluster.DiskWatch;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.raft.RaftMember;
import io.distfs.server.store.DurableMetaStore;

/** How a server's metadata makes room on its disk. Thread-safe. */
record ServerRoom(MetadataState state, DurableMetaStore store, RaftMember raft)
    implements DiskWatch.Room {
  @Override
  public long appliedIndex() {
    return state.appliedIndex();
  }

  @Override
  public long unwrittenBytes() {
    return store.unwrittenBytes();
  }

  @Override
  public void tidyWithin(long freeBytes) {
    store.tidyWithin(freeBytes);
  }

  @Override
  public void dropRemovedData(long freeBytes) {
    store.dropRemovedData(freeBytes);
  }

  @Override
  public void snapshot() {
    raft.snapshotInBackground();
  }
}
