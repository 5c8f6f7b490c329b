package io.distfs.mount.pagecache;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * A decoded FUSE_READ or FUSE_WRITE.
 *
 * @param thread the caller; 0 if it is in another pid namespace
 * @param buffer the room for a read, or the data of a write; its position stays unchanged
 */
public record IoRequest(
    Vfs.OpenFile file, int thread, long offset, ByteBuffer buffer, Response response) {

  /**
   * Encodes the one response. Confined to the thread that handles the request.
   *
   * @param success takes the count of bytes read into the buffer, or written; false if the caller
   *     is gone
   * @param detachment gives the request in a form that outlives its worker's memory
   */
  public record Response(
      IntPredicate success, Consumer<Errno> failure, Supplier<MappedIo.Request> detachment) {
    boolean transferred(int count) {
      return success.test(count);
    }

    void error(Errno errno) {
      failure.accept(errno);
    }

    MappedIo.Request detach() {
      return detachment.get();
    }
  }

  InodeId inode() {
    return file.inode();
  }

  int length() {
    return buffer.remaining();
  }

  long end() {
    return offset + length();
  }
}
