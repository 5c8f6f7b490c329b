package io.distfs.client.rescue;

import io.distfs.client.block.BlockBuffers;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.transport.Payload;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The content of uploaded blocks whose commit is still in the write-behind queue. If the session
 * ends first, the servers delete these blocks, and this is the only copy. The memory belongs to the
 * write buffer, which bounds it. Thread-safe.
 */
public final class RetainedBlocks {
  private final Map<BlockId, Payload> blocks = new ConcurrentHashMap<>();
  private final AtomicLong bytes = new AtomicLong();

  RetainedBlocks() {}

  /** Takes over the content of a block. */
  public void add(BlockId block, Payload content) {
    bytes.addAndGet(content.bytes());
    blocks.put(block, content);
  }

  /** Frees the content of these blocks. */
  public void release(List<BlockInfo> done) {
    for (BlockInfo block : done) {
      Payload content = blocks.remove(block.block());
      if (content != null) {
        bytes.addAndGet(-content.bytes());
        content.close();
      }
    }
  }

  /** Size of all retained blocks. */
  public long bytes() {
    return bytes.get();
  }

  /** The bytes of a segment of a queued write; the caller closes them. */
  Payload read(Segment segment) {
    return switch (segment) {
      case InlineSegment inline -> Payload.of(inline.data().asBuffer());
      case Extent extent -> {
        Payload block =
            Objects.requireNonNull(blocks.get(extent.block()), "block not retained").retain();
        yield Payload.of(
            block::close, BlockBuffers.slice(block.views(), extent.blockOffset(), extent.length()));
      }
    };
  }
}
