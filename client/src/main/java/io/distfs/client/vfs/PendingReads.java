package io.distfs.client.vfs;

import io.distfs.client.file.PendingRead;
import java.nio.ByteBuffer;

/** Internal: the reads of a {@link Vfs}, for a front end that does not wait for blocks. */
@FunctionalInterface
public interface PendingReads {
  /** As {@link Vfs#read}, but may return before the blocks have arrived. */
  PendingRead beginRead(Vfs.OpenFile file, long offset, ByteBuffer destination);

  /** Those of a filesystem that has none of its own are complete when they return. */
  static PendingReads of(Vfs vfs) {
    if (vfs instanceof PendingReads own) {
      return own;
    }
    return (file, offset, destination) -> {
      int count = vfs.read(file, offset, destination);
      return () -> count;
    };
  }
}
