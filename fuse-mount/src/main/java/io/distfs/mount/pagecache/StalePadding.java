package io.distfs.mount.pagecache;

import io.distfs.shared.error.Errno;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The zeros behind the former end of a file, which its last page keeps until an append past the
 * page cache has invalidated it. If the kernel learns the new size first, it writes them back with
 * a dirty mapped page, over the appended bytes. Thread-safe; the kernel serializes appends.
 */
final class StalePadding {
  private static final long NONE = -1;

  private final AtomicLong start = new AtomicLong(NONE);

  /** Lasts until it is closed, which follows the response and so may follow the next append. */
  CachedFile.Change beginAppend(long offset) {
    start.set(offset);
    return () -> start.compareAndSet(offset, NONE);
  }

  /** A write-back without those zeros, whose response still counts them. */
  IoRequest trim(IoRequest whole) {
    long from = start.get() - whole.offset();
    ByteBuffer pages = whole.buffer().slice();
    while (from > 0 && pages.limit() > from && pages.get(pages.limit() - 1) == 0) {
      pages.limit(pages.limit() - 1);
    }
    int length = whole.length();
    if (pages.limit() == length) {
      return whole;
    }
    var response =
        new IoRequest.Response(
            _ -> whole.response().transferred(length),
            whole.response().failure(),
            () -> counting(length, whole.response().detach()));
    return new IoRequest(whole.file(), whole.thread(), whole.offset(), pages, response);
  }

  private static MappedIo.Request counting(int length, MappedIo.Request request) {
    var response =
        new MappedIo.Response() {
          @Override
          public void data(byte[] bytes) {
            request.response().data(bytes);
          }

          @Override
          public void written(int count) {
            request.response().written(length);
          }

          @Override
          public void error(Errno errno) {
            request.response().error(errno);
          }
        };
    return new MappedIo.Request(
        request.unique(), request.thread(), request.file(), request.offset(), response);
  }
}
