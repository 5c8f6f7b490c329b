package io.distfs.mount.pagecache;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.distfs.shared.error.Errno;
import io.distfs.shared.libc.LibC;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the size that the kernel has cached of a file, which no FUSE notification is meant for.
 *
 * <p>FUSE_NOTIFY_STORE of a file's last byte raises the size first, and copies the byte then. A
 * real byte could overwrite a newer write or a store into a mapping, so its address is null: the
 * copy fails with EFAULT, and no page changes. libfuse 2 would print that error, so both adapters
 * write to the device themselves.
 *
 * <pre>
 *   fuse_out_header         0 uint32 len      4 int32 error (the code)   8 uint64 unique (0)
 *   fuse_notify_store_out  16 uint64 nodeid  24 uint64 offset  32 uint32 size  36 padding
 * </pre>
 */
public final class SizeNotification {
  private static final Logger LOG = LoggerFactory.getLogger(SizeNotification.class);

  private static final int NOTIFY_STORE = 4;
  private static final long LENGTH = 0;
  private static final long CODE = 4;
  private static final long NODE = 16;
  private static final long OFFSET = 24;
  private static final long SIZE = 32;
  private static final int HEADER_BYTES = 40;

  private SizeNotification() {}

  /** As {@link KernelCache#raiseSize}, for one node and a size of at least 1. */
  public static boolean send(int device, long node, long size) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment header = arena.allocate(HEADER_BYTES, Long.BYTES);
      header.set(JAVA_INT, LENGTH, HEADER_BYTES + 1);
      header.set(JAVA_INT, CODE, NOTIFY_STORE);
      header.set(JAVA_LONG, NODE, node);
      header.set(JAVA_LONG, OFFSET, size - 1);
      header.set(JAVA_INT, SIZE, 1);
      MemorySegment vector = arena.allocateFrom(JAVA_LONG, header.address(), HEADER_BYTES, 0, 1);
      long count = LibC.WRITEV.tryCall(device, vector, 2);
      Errno result = count < 0 ? LibC.errno(count) : Errno.OK;
      if (result != Errno.EFAULT) {
        LOG.debug("the size of node {} was not raised: {}", node, result);
      }
      return result == Errno.EFAULT;
    }
  }
}
