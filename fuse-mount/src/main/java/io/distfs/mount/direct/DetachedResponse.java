package io.distfs.mount.direct;

import static io.distfs.mount.direct.KernelStructs.WRITE_OUT;

import io.distfs.mount.pagecache.MappedIo;
import io.distfs.shared.error.Errno;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Responds to a read or write without the memory of the worker that received it. */
record DetachedResponse(ShortReplies replies, long unique) implements MappedIo.Response {
  @Override
  public void data(byte[] bytes) {
    boolean _ = replies.send(unique, Errno.OK, bytes);
  }

  @Override
  public void written(int count) {
    data(
        ByteBuffer.allocate((int) WRITE_OUT.byteSize())
            .order(ByteOrder.nativeOrder())
            .putInt(count)
            .array());
  }

  @Override
  public void error(Errno errno) {
    boolean _ = replies.send(unique, errno);
  }
}
