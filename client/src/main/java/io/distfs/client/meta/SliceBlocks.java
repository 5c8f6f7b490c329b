package io.distfs.client.meta;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Gives each extent of a scoped key's file map a block that it may read all of. An extent that is
 * only a part of its block becomes a <em>slice</em>: a plain block of just its bytes, with a
 * negative ID that this client invents. So readahead and the cache need not know of tickets, and
 * never merge ranges that no ticket covers. Thread-safe.
 */
public final class SliceBlocks {
  /** A slice that is forgotten gets a new ID, and its cached bytes are read again. */
  private static final int REMEMBERED_MAX = 65_536;

  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final Map<Part, BlockId> ids = new LruMap<>(REMEMBERED_MAX, LruMap.Use.ACCESS);

  @GuardedBy("lock")
  private long lastId;

  private record Part(BlockId block, int offset, int length) {}

  SliceBlocks() {}

  /** Whether only its ticket tells a server which bytes it stands for. It has no checksum. */
  public static boolean isSlice(BlockInfo block) {
    return block.block().value() < 0;
  }

  /** The same map, whose blocks carry its tickets. One without tickets is returned as it is. */
  FileMap resolve(FileMap map) {
    if (map.tickets().isEmpty()) {
      return map;
    }
    Map<BlockId, BlockInfo> stored = new HashMap<>();
    map.blocks().forEach(block -> stored.put(block.block(), block));
    Map<BlockId, BlockInfo> readable = new LinkedHashMap<>();
    Iterator<ByteString> tickets = map.tickets().iterator();
    List<Segment> segments = new ArrayList<>(map.segments());
    segments.replaceAll(
        segment -> {
          if (!(segment instanceof Extent extent)) {
            return segment;
          }
          BlockInfo block =
              blockOf(extent, Objects.requireNonNull(stored.get(extent.block())), tickets.next());
          readable.put(block.block(), block);
          return new Extent(extent.offset(), extent.length(), block.block(), 0);
        });
    return new FileMap(map.attributes(), segments, List.copyOf(readable.values()), map.end());
  }

  private BlockInfo blockOf(Extent extent, BlockInfo stored, ByteString ticket) {
    return stored.isCoveredBy(extent)
        ? stored.withTicket(ticket)
        : new BlockInfo(
            idOf(new Part(extent.block(), extent.blockOffset(), extent.length())),
            extent.length(),
            0,
            stored.servers(),
            stored.replicasWanted(),
            BlockEncoding.PLAIN,
            stored.location(),
            ticket);
  }

  private BlockId idOf(Part part) {
    lock.lock();
    try {
      BlockId id = ids.get(part);
      if (id == null) {
        id = new BlockId(--lastId);
        ids.put(part, id);
      }
      return id;
    } finally {
      lock.unlock();
    }
  }
}
