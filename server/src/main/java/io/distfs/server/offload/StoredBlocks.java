package io.distfs.server.offload;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.StoreTable;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.replication.ReplicaReader;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Location;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.ObjectLayout;
import io.distfs.shared.store.Store;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Reads and writes the objects of blocks on any server. Thread-safe; blocks. */
public final class StoredBlocks implements ReplicaReader.Stores {
  private static final int FRAME = ObjectLayout.FRAME_BYTES;
  private static final int CATCH_UP_PAUSES_MAX = 100;
  private static final long CATCH_UP_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final MetadataState state;
  private final CircuitBreaker breaker;
  private final FrameCache cache = new FrameCache();
  private volatile Consumer<BlockId> onDamage = _ -> {};

  private record Target(Store store, ClusterKey key) {}

  /** Over these parts, which stay the caller's. */
  public StoredBlocks(MetadataState state, Buckets buckets) {
    this.state = state;
    this.breaker = new CircuitBreaker(buckets);
  }

  /** Sets what is told of a block whose object is missing or damaged. */
  public void onDamage(Consumer<BlockId> listener) {
    onDamage = listener;
  }

  /** Returns once the object has been read back. Fails with EAGAIN: the source is not to blame. */
  public void write(Location.Stored at, ByteBuffer block) {
    Target target = target(at);
    try {
      Location _ =
          breaker.call(
              target.store,
              bucket -> {
                bucket.write(target.key, at.object().name(), block);
                return at;
              });
    } catch (FsException e) {
      throw new FsException(Errno.EAGAIN, e.detail(), e);
    }
  }

  @Override
  public ByteBuffer read(Location.Stored at, int blockBytes, int offset, int length) {
    int from = offset / FRAME * FRAME;
    int to = Math.min(blockBytes, Math.ceilDiv(offset + length, FRAME) * FRAME);
    return cache
        .read(
            at.object(),
            from,
            to,
            length == blockBytes,
            (first, end) -> fetch(at, blockBytes, first, end))
        .slice(offset - from, length);
  }

  private ByteBuffer fetch(Location.Stored at, int blockBytes, int from, int to) {
    Target target = target(at);
    try {
      return breaker.call(
          target.store,
          bucket -> bucket.read(target.key, at.object().name(), blockBytes, from, to));
    } catch (FsException e) {
      if (e.errno() != Errno.EIO) {
        throw new FsException(Errno.EAGAIN, e.detail(), e);
      }
      onDamage.accept(at.object().block());
      throw e;
    }
  }

  /** A state from before the ticket was granted may know another store of that name. */
  private Target target(Location.Stored at) {
    for (int pauses = 0; pauses < CATCH_UP_PAUSES_MAX; pauses++) {
      try (MetaStore.Snapshot snapshot = state.snapshot()) {
        if (at.object().ticket() < new StateFacts(snapshot).nextBlock()) {
          StoreTable table = new StoreTable(snapshot);
          return new Target(table.require(at.store()).store(), Objects.requireNonNull(table.key()));
        }
      }
      Scheduler.current().parkNanos(CATCH_UP_PAUSE_NANOS);
    }
    throw new FsException(Errno.EAGAIN, "this server has not caught up with the log");
  }
}
