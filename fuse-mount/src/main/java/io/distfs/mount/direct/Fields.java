package io.distfs.mount.direct;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Memory that the kernel's structures lie in, read and written field by field. Confined to the
 * thread that the memory is.
 *
 * <p>By a buffer, because each access to a segment is a chain of method handles: free once it is
 * compiled in full, but slow until then, and costly to compile.
 */
final class Fields {
  private final MemorySegment memory;
  private final ByteBuffer bytes;

  Fields(MemorySegment memory) {
    this.memory = memory;
    this.bytes = memory.asByteBuffer().order(ByteOrder.nativeOrder());
  }

  /** All of it. */
  MemorySegment memory() {
    return memory;
  }

  int size() {
    return bytes.capacity();
  }

  byte byteAt(long offset) {
    return bytes.get((int) offset);
  }

  int intAt(long offset) {
    return bytes.getInt((int) offset);
  }

  long longAt(long offset) {
    return bytes.getLong((int) offset);
  }

  /** A copy of so many bytes. */
  byte[] bytesAt(long offset, int count) {
    byte[] copy = new byte[count];
    bytes.get((int) offset, copy);
    return copy;
  }

  void putShort(long offset, short value) {
    bytes.putShort((int) offset, value);
  }

  void putInt(long offset, int value) {
    bytes.putInt((int) offset, value);
  }

  void putLong(long offset, long value) {
    bytes.putLong((int) offset, value);
  }

  void put(long offset, byte[] value) {
    bytes.put((int) offset, value);
  }

  /** Zeros a structure: the size of each is a multiple of eight. */
  void clear(long offset, long count) {
    for (long at = offset; at < offset + count; at += Long.BYTES) {
      putLong(at, 0);
    }
  }
}
