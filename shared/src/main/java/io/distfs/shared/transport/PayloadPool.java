package io.distfs.shared.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a bounded number of buffers of one size allocated. Thread-safe. Netty frees a chunk as soon
 * as its last buffer is released, so a stream of large payloads would keep allocating and zeroing
 * chunks.
 */
final class PayloadPool {
  private final ByteBufAllocator allocator;
  private final int bufferBytes;
  private final List<Slot> slots;

  private static final class Slot {
    /** Other event loops skip a claimed slot: waiting would delay their keep-alives. */
    final AtomicBoolean isClaimed = new AtomicBoolean();

    /** The pool holds one reference; a buffer without another is idle. */
    volatile @Nullable ByteBuf buffer;

    boolean hasIdleBuffer() {
      ByteBuf kept = buffer;
      return kept != null && kept.refCnt() == 1;
    }
  }

  PayloadPool(ByteBufAllocator allocator, int bufferBytes, int buffersMax) {
    this.allocator = allocator;
    this.bufferBytes = bufferBytes;
    this.slots = Stream.generate(Slot::new).limit(buffersMax).toList();
  }

  /**
   * An empty buffer of exactly that capacity; null if the size does not suit, or all are in use.
   */
  @Nullable ByteBuf take(int bytes) {
    if (bytes <= bufferBytes / 2 || bytes > bufferBytes) {
      return null;
    }
    for (Slot slot : slots) {
      if (slot.isClaimed.compareAndSet(false, true)) {
        try {
          ByteBuf buffer = slot.buffer;
          if (buffer == null) {
            buffer = allocator.directBuffer(bufferBytes, bufferBytes);
            slot.buffer = buffer;
          }
          if (slot.hasIdleBuffer()) {
            return buffer.retainedSlice(0, bytes).clear();
          }
        } finally {
          slot.isClaimed.set(false);
        }
      }
    }
    return null;
  }

  long idleBytes() {
    return slots.stream().filter(Slot::hasIdleBuffer).count() * bufferBytes;
  }
}
