package io.distfs.shared.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a bounded number of buffers of one size allocated. Thread-safe. Netty frees a chunk as soon
 * as its last buffer is released, so a stream of large payloads would keep allocating and zeroing
 * chunks.
 */
final class PayloadPool {
  private final ByteBufAllocator allocator;
  private final int bufferBytes;
  private final int buffersMax;
  private final ReentrantLock lock = new ReentrantLock();

  /** The pool holds one reference to each; a buffer without another is idle. */
  @GuardedBy("lock")
  private final List<ByteBuf> buffers = new ArrayList<>();

  PayloadPool(ByteBufAllocator allocator, int bufferBytes, int buffersMax) {
    this.allocator = allocator;
    this.bufferBytes = bufferBytes;
    this.buffersMax = buffersMax;
  }

  /**
   * An empty buffer of exactly that capacity; null if the size does not suit, or all are in use.
   */
  @Nullable ByteBuf take(int bytes) {
    if (bytes <= bufferBytes / 2 || bytes > bufferBytes) {
      return null;
    }
    lock.lock();
    try {
      for (int i = 0; i < buffersMax; i++) {
        if (i == buffers.size()) {
          buffers.add(allocator.directBuffer(bufferBytes, bufferBytes));
        }
        if (buffers.get(i).refCnt() == 1) {
          return buffers.get(i).retainedSlice(0, bytes).clear();
        }
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  long idleBytes() {
    lock.lock();
    try {
      return buffers.stream().filter(buffer -> buffer.refCnt() == 1).count() * bufferBytes;
    } finally {
      lock.unlock();
    }
  }
}
