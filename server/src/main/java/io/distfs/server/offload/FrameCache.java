package io.distfs.server.offload;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.ObjectLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The plaintext of the frames read last: small files in one pack share them. Objects never change.
 * Thread-safe.
 */
final class FrameCache {
  private static final int FRAME = ObjectLayout.FRAME_BYTES;
  private static final int FRAMES_MAX = (32 << 20) / FRAME;

  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final LruMap<Key, ByteString> frames = new LruMap<>(FRAMES_MAX, LruMap.Use.ACCESS);

  private record Key(ObjectId object, int offset) {}

  /** The frames {@code from <= x < to}; null unless all are here. */
  @Nullable ByteBuffer get(ObjectId object, int from, int to) {
    List<ByteString> found = new ArrayList<>();
    lock.lock();
    try {
      for (int at = from; at < to; at += FRAME) {
        Key key = new Key(object, at);
        ByteString frame = frames.get(key);
        if (frame == null) {
          return null;
        }
        found.add(frame);
      }
    } finally {
      lock.unlock();
    }
    ByteBuffer all = ByteBuffer.allocate(to - from);
    found.forEach(frame -> all.put(frame.asBuffer()));
    return all.flip();
  }

  void put(ObjectId object, int from, ByteBuffer plain) {
    lock.lock();
    try {
      for (int at = 0; at < plain.limit(); at += FRAME) {
        frames.put(
            new Key(object, from + at),
            ByteString.copyOf(plain.slice(at, Math.min(FRAME, plain.limit() - at))));
      }
    } finally {
      lock.unlock();
    }
  }
}
