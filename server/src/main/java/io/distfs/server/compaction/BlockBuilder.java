package io.distfs.server.compaction;

import io.distfs.server.block.CommittedBlock;
import io.distfs.server.disk.DiskArray;
import io.distfs.server.replication.ReplicaReader;
import io.distfs.shared.compress.BlockCompressor;
import io.distfs.shared.compress.FrameRange;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.maintenance.BlockBuild;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.wire.RepackCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Carries out {@link BlockBuild} orders. Every source is verified against its row, or damage would
 * get a valid checksum. Thread-safe; blocks on disk and network.
 */
public record BlockBuilder(ReplicaReader replicas, DiskArray store) {
  /** Extents of one block that are nearer to each other than this are read together. */
  private static final int GAP_BYTES_MAX = 256 << 10;

  /** An extent and its offset in the new block. */
  private record Part(Extent source, int target) {
    int end() {
      return source.blockOffset() + source.length();
    }
  }

  /** Serves {@code BLOCK_BUILD}; blocks. */
  public Reply serve(ByteBuffer header, byte[] inline) {
    return Reply.of(
        RepackCodec.BUILT.encode(build(RepackCodec.order(ByteString.wrap(inline)).decode(header))));
  }

  private BlockBuild.Built build(BlockBuild order) {
    if (order.length() < 1 || order.length() > Extent.BLOCK_BYTES_MAX) {
      throw new FsException(Errno.EINVAL, "order for a block of " + order.length() + " bytes");
    }
    BlockPiece.Hint hint =
        new BlockPiece.Hint(
            order.inode(),
            order.sources().isEmpty() ? 0 : order.sources().getFirst().offset(),
            Scheduler.current().millis());
    BlockCompressor.Encoded encoded = BlockCompressor.encode(order.codec(), gather(order));
    ByteBuffer data = joined(encoded.buffers());
    try {
      CommittedBlock built =
          store.write(
              order.block(),
              data.remaining(),
              hint,
              writer -> {
                writer.write(0, data.duplicate());
                return writer.commit().join();
              });
      return new BlockBuild.Built(built.checksum(), encoded.encoding());
    } catch (RuntimeException e) {
      throw Futures.unchecked(e);
    }
  }

  private ByteBuffer gather(BlockBuild order) {
    Map<BlockId, BlockInfo> rows = new HashMap<>();
    order.rows().forEach(row -> rows.put(row.block(), row));
    Map<BlockInfo, List<Part>> parts = new HashMap<>();
    int length = 0;
    for (Extent source : order.sources()) {
      Part part = new Part(source, length);
      BlockInfo row = rows.get(source.block());
      if (row == null || part.end() > row.logicalLength()) {
        throw new FsException(Errno.EINVAL, source + " does not lie in a block of the order");
      }
      parts.computeIfAbsent(row, _ -> new ArrayList<>()).add(part);
      length += source.length();
    }
    ByteBuffer data = ByteBuffer.allocate(length + order.inline().length());
    data.put(length, order.inline().asBuffer().slice(), 0, order.inline().length());
    parts.forEach((row, ofRow) -> copy(row, ofRow, data));
    return data;
  }

  private void copy(BlockInfo row, List<Part> parts, ByteBuffer into) {
    parts.sort(Comparator.comparingInt(part -> part.source().blockOffset()));
    for (int next = 0; next < parts.size(); ) {
      int first = next;
      int from = parts.get(first).source().blockOffset();
      int to = from;
      while (next < parts.size() && parts.get(next).source().blockOffset() - to < GAP_BYTES_MAX) {
        to = Math.max(to, parts.get(next++).end());
      }
      ByteBuffer span = read(row, from, to - from);
      for (Part part : parts.subList(first, next)) {
        into.put(part.target(), span, part.source().blockOffset() - from, part.source().length());
      }
    }
  }

  /** A range of a block's logical bytes. */
  private ByteBuffer read(BlockInfo row, int offset, int length) {
    if (!row.encoding().isCompressed()) {
      return replicas.read(row, offset, length);
    }
    FrameRange frames = FrameRange.covering(row, offset, length);
    ByteBuffer stored = replicas.read(row, frames.storedOffset(), frames.storedLength());
    return joined(List.of(frames.decode(frames.storedOffset(), stored)))
        .slice(offset - frames.logicalOffset(), length);
  }

  private static ByteBuffer joined(List<ByteBuffer> buffers) {
    if (buffers.size() == 1) {
      return buffers.getFirst();
    }
    ByteBuffer all = ByteBuffer.allocate(buffers.stream().mapToInt(ByteBuffer::remaining).sum());
    buffers.forEach(all::put);
    return all.flip();
  }
}
