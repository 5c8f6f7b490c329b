package io.distfs.server.offload;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.ObjectLayout;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The plaintext of the frames that were read last, or are being downloaded. Small files in one pack
 * share frames. On a slow link, a mount's read overlaps its own prefetch, or is repeated after a
 * timeout. Objects never change. Thread-safe; blocks.
 */
final class FrameCache {
  private static final int FRAME = ObjectLayout.FRAME_BYTES;
  private static final int FRAMES_MAX = (32 << 20) / FRAME;

  /** After so long the reader may have given up, and will ask again. */
  private static final long SLOW_NANOS = Duration.ofSeconds(2).toNanos();

  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final LruMap<Key, ByteString> frames = new LruMap<>(FRAMES_MAX, LruMap.Use.ACCESS);

  /** Bounded by the threads that read. */
  @GuardedBy("lock")
  private final Map<Key, CompletableFuture<ByteString>> downloads = new HashMap<>();

  /** Downloads a range of the object's plaintext. */
  interface Source {
    ByteBuffer fetch(int from, int to);
  }

  private record Key(ObjectId object, int offset) {}

  /** A frame that this reader has to download, and for which others may wait. */
  private record Claim(Key key, int end, CompletableFuture<ByteString> frame) {}

  /**
   * The frames {@code from <= x < to}. Each run of frames that are neither here nor being
   * downloaded takes one request.
   *
   * @param isWhole whole blocks are mostly read once, and are kept only after a slow download
   */
  ByteBuffer read(ObjectId object, int from, int to, boolean isWhole, Source source) {
    List<CompletableFuture<ByteString>> wanted = new ArrayList<>();
    List<List<Claim>> runs = new ArrayList<>();
    lock.lock();
    try {
      for (int at = from; at < to; at += FRAME) {
        wanted.add(findOrClaim(new Key(object, at), Math.min(to, at + FRAME), runs));
      }
    } finally {
      lock.unlock();
    }
    // A reader waits only after its own downloads, so readers cannot wait for each other.
    runs.forEach(run -> download(run, isWhole, source));
    ByteBuffer all = ByteBuffer.allocate(to - from);
    wanted.forEach(frame -> all.put(Futures.join(frame).asBuffer()));
    return all.flip();
  }

  @GuardedBy("lock")
  private CompletableFuture<ByteString> findOrClaim(Key key, int end, List<List<Claim>> runs) {
    ByteString cached = frames.get(key);
    if (cached != null) {
      return CompletableFuture.completedFuture(cached);
    }
    CompletableFuture<ByteString> frame = new CompletableFuture<>();
    CompletableFuture<ByteString> running = downloads.putIfAbsent(key, frame);
    if (running != null) {
      return running;
    }
    if (runs.isEmpty() || runs.getLast().getLast().end != key.offset) {
      runs.add(new ArrayList<>());
    }
    runs.getLast().add(new Claim(key, end, frame));
    return frame;
  }

  private void download(List<Claim> run, boolean isWhole, Source source) {
    int from = run.getFirst().key.offset;
    long beganNanos = Scheduler.current().nanos();
    try {
      ByteBuffer plain = source.fetch(from, run.getLast().end);
      for (Claim claim : run) {
        int offset = claim.key.offset;
        claim.frame.complete(ByteString.copyOf(plain.slice(offset - from, claim.end - offset)));
      }
    } catch (RuntimeException | Error e) {
      run.forEach(claim -> claim.frame.completeExceptionally(e));
    }
    settle(run, !isWhole || Scheduler.current().nanos() - beganNanos >= SLOW_NANOS);
  }

  private void settle(List<Claim> run, boolean isKept) {
    lock.lock();
    try {
      for (Claim claim : run) {
        downloads.remove(claim.key);
        if (isKept && !claim.frame.isCompletedExceptionally()) {
          frames.put(claim.key, claim.frame.resultNow());
        }
      }
    } finally {
      lock.unlock();
    }
  }
}
