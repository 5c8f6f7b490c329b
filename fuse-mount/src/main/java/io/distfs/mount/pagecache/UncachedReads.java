package io.distfs.mount.pagecache;

import io.distfs.client.vfs.Vfs;
import io.distfs.client.vfs.Vfs.OpenFile;
import java.nio.ByteBuffer;

/**
 * Reads of files that are open past the kernel's page cache. Of others the kernel asks for the
 * attributes before it reads behind the end it knows; of these it does not, and who follows a file
 * that another mount appends to would never see it grow. Stateless.
 */
final class UncachedReads {
  private UncachedReads() {}

  /** As {@link Vfs#read}; what comes short is read again if the file is longer than was known. */
  static int read(Vfs vfs, OpenFile file, long offset, ByteBuffer destination) {
    int begin = destination.position();
    int wanted = destination.remaining();
    int count = vfs.read(file, offset, destination);
    if (count == wanted || vfs.getAttributes(file.inode()).size() <= offset + count) {
      return count;
    }
    destination.position(begin);
    return vfs.read(file, offset, destination);
  }
}
