package io.distfs.shared.transport;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;

/**
 * Pooled network memory for a payload that is read from a disk, aligned as {@link
 * SocketOptions#payload} describes. Its only owner closes it once, on any thread.
 */
public final class PageBuffer implements AutoCloseable {
  private final ByteBuf buffer;

  /**
   * Takes exactly so many bytes, with whatever they held before.
   *
   * @throws FsException EAGAIN when the JVM's direct memory is exhausted
   */
  public PageBuffer(int bytes) {
    try {
      buffer = SocketOptions.payload(bytes);
    } catch (OutOfMemoryError e) {
      throw new FsException(Errno.EAGAIN, "no network memory for " + bytes + " bytes", e);
    }
  }

  /** A writable view, valid until {@link #close}. */
  public ByteBuffer bytes() {
    return buffer.nioBuffer(0, buffer.capacity());
  }

  @Override
  public void close() {
    buffer.release();
  }
}
