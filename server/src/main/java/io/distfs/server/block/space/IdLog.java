package io.distfs.server.block.space;

import io.distfs.server.block.format.Varint;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.LongPredicate;

/**
 * Block IDs in the order of their arrival, each as the difference to the one before: one to three
 * bytes, since IDs are granted in runs. Removed IDs stay until they are a third of all. Not
 * thread-safe.
 */
final class IdLog {
  private static final int BYTES_MIN = 32;

  private ByteBuffer bytes = ByteBuffer.allocate(BYTES_MIN);
  private long last;
  private int count;
  private int removed;

  void add(long id) {
    if (bytes.remaining() < Varint.BYTES_MAX) {
      bytes = ByteBuffer.allocate(bytes.capacity() / 2 * 3).put(bytes.flip());
    }
    Varint.put(bytes, id - last);
    last = id;
    count++;
  }

  /** Notes that one more ID has ceased to meet the condition. */
  void noteRemoval(LongPredicate isPresent) {
    if (++removed > count / 3) {
      reset(present(ids(), isPresent));
    }
  }

  /** Replaces the contents. */
  void reset(long[] ids) {
    bytes = ByteBuffer.allocate(BYTES_MIN);
    last = 0;
    count = 0;
    removed = 0;
    for (long id : ids) {
      add(id);
    }
  }

  /** The length of {@link #ids}. */
  int count() {
    return count;
  }

  /** Unsorted, with repeated and removed ones. */
  long[] ids() {
    ByteBuffer in = bytes.duplicate().flip();
    long[] ids = new long[count];
    long id = 0;
    for (int i = 0; i < count; i++) {
      id += Varint.get(in);
      ids[i] = id;
    }
    return ids;
  }

  /** Those that meet the condition, ascending and distinct. Sorts the argument. */
  static long[] present(long[] ids, LongPredicate isPresent) {
    Arrays.sort(ids);
    long[] kept = new long[ids.length];
    int size = 0;
    for (int i = 0; i < ids.length; i++) {
      if ((i == 0 || ids[i] != ids[i - 1]) && isPresent.test(ids[i])) {
        kept[size++] = ids[i];
      }
    }
    return Arrays.copyOf(kept, size);
  }
}
