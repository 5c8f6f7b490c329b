package io.distfs.mount.pagecache;

import io.distfs.client.file.PendingRead;
import io.distfs.client.vfs.PendingReads;
import io.distfs.client.vfs.Vfs;
import io.distfs.client.vfs.Vfs.OpenFile;

/**
 * Reads of files that are open past the kernel's page cache. Of others the kernel asks for the
 * attributes before it reads behind the end it knows; of these it does not, and who follows a file
 * that another mount appends to would never see it grow. Stateless.
 */
final class UncachedReads {
  private UncachedReads() {}

  /** Responds unless it throws. What comes short is read again if the file has grown. */
  static void read(Vfs vfs, IoRequest request) {
    OpenFile file = request.file();
    long offset = request.offset();
    PendingRead read = PendingReads.of(vfs).beginRead(file, offset, request.buffer().duplicate());
    Runnable respond =
        () -> {
          int count = read.await();
          if (count < request.length() && vfs.getAttributes(file.inode()).size() > offset + count) {
            count = vfs.read(file, offset, request.buffer().duplicate());
          }
          boolean _ = request.response().transferred(count);
        };
    request.whenRead(read, () -> respond, respond);
  }
}
