package io.distfs.server.replication;

import io.distfs.server.disk.DiskArray;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.ServerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes sure that this server holds a durable, intact replica of a block. Thread-safe; blocks on
 * disk and network.
 */
public final class ReplicaKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaKeeper.class);

  private final ServerId self;
  private final Peers peers;
  private final DiskArray store;
  private final BlockFetch fetch;
  private final ReplicaReader reader;

  /** A keeper over these parts, which stay the caller's. */
  public ReplicaKeeper(
      ServerId self, Peers peers, DiskArray store, BlockFetch fetch, ReplicaReader reader) {
    this.self = self;
    this.peers = peers;
    this.store = store;
    this.fetch = fetch;
    this.reader = reader;
  }

  /**
   * Returns once the replica has been read from the device, or written to it, and matches the row.
   *
   * @param row with the servers to copy from, in order of preference
   * @throws FsException if that is impossible; a damaged replica then keeps its bytes
   */
  void ensure(BlockInfo row) {
    boolean isMoved = row.location().isMoved();
    if (isMoved && !row.servers().contains(self)) {
      reader.verifyMoved(row);
      return;
    }
    boolean intact = store.contains(row.block()) ? verify(row) : !isMoved && copyFromOneSource(row);
    if (!intact) {
      store.replace(row, reader.assemble(row));
      if (isMoved) {
        store.verifyOnDisk(row); // the moved form is about to be deleted
      }
    }
  }

  /** See {@link BlockFetch#isReceiving}. */
  boolean isReceiving() {
    return fetch.isReceiving();
  }

  private boolean verify(BlockInfo row) {
    try {
      if (!row.servers().contains(self)) {
        return store.isWholeOnDisk(row);
      }
      store.verifyOnDisk(row);
      return true;
    } catch (FsException e) {
      if (e.errno() != Errno.EIO && e.errno() != Errno.ENOENT) {
        throw e;
      }
      LOG.debug("block {} must be restored: {}", row.block(), e.detail());
      return false;
    }
  }

  /** Streams the block, which needs no memory for it. */
  private boolean copyFromOneSource(BlockInfo row) {
    for (ServerId source : row.servers()) {
      HostPort address = source.equals(self) ? null : peers.address(source);
      if (address == null) {
        continue;
      }
      try {
        fetch.fetch(row, address);
        return true;
      } catch (FsException e) {
        if (e.errno() == Errno.ENOSPC || e.errno() == Errno.EEXIST) {
          throw e; // no other source would help
        }
        LOG.debug("block {} from server {}: {}", row.block(), source, e.detail());
      }
    }
    return false;
  }
}
