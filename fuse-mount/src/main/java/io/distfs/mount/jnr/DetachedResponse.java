package io.distfs.mount.jnr;

import io.distfs.client.vfs.Vfs;
import io.distfs.mount.pagecache.MappedIo;
import io.distfs.shared.error.Errno;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;

/** Responds to a read or write without the memory of the worker that received it. */
record DetachedResponse(Replies replies, long request) implements MappedIo.Response {
  /** On the thread that has received the request. */
  MappedIo.Request toRequest(int thread, Vfs.OpenFile file, long offset) {
    return new MappedIo.Request(CurrentRequest.unique(), thread, file, offset, this);
  }

  @Override
  public void data(byte[] bytes) {
    try (Arena arena = Arena.ofConfined()) {
      replies.data(
          request, arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes).address(), bytes.length);
    }
  }

  @Override
  public void written(int count) {
    replies.written(request, count);
  }

  @Override
  public void error(Errno errno) {
    replies.error(request, errno);
  }
}
