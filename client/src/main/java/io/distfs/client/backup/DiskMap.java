package io.distfs.client.backup;

import io.distfs.shared.fs.ByteString;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/**
 * A hash table of numbers in a {@link ScratchFile}, with linear probing. A slot is the key and the
 * value plus 1, so a hole is free slots. Not thread-safe.
 */
final class DiskMap implements AutoCloseable {
  static final long ABSENT = -1;

  private static final int VALUE_AT = 2 * Long.BYTES;
  private static final int SLOT_BYTES = VALUE_AT + Long.BYTES;
  private static final int SLOTS_MIN = 1024;

  private ScratchFile file = new ScratchFile();
  private long slots = SLOTS_MIN;
  private long used;

  /** 128 bits. */
  record Key(long high, long low) {
    static Key of(long number) {
      return new Key(0, number);
    }

    static Key ofHash(ByteString sha256) {
      ByteBuffer bytes = sha256.asBuffer();
      return new Key(bytes.getLong(), bytes.getLong());
    }
  }

  private record Slot(long position, long value) {}

  long get(Key key) {
    return find(key).value();
  }

  boolean contains(Key key) {
    return get(key) != ABSENT;
  }

  /** The value is not negative. */
  void put(Key key, long value) {
    Slot slot = find(key);
    if (slot.value() != value) {
      file.write(
          slot.position(),
          ByteBuffer.allocate(SLOT_BYTES)
              .putLong(key.high())
              .putLong(key.low())
              .putLong(value + 1)
              .flip());
    }
    if (slot.value() == ABSENT && ++used > slots / 2) {
      grow();
    }
  }

  private Slot find(Key key) {
    for (long index = mix(mix(key.high()) + key.low()); ; index++) {
      long position = (index & (slots - 1)) * SLOT_BYTES;
      ByteBuffer slot = file.read(position, SLOT_BYTES);
      long value = slot.getLong(VALUE_AT) - 1;
      if (value == ABSENT || (slot.getLong() == key.high() && slot.getLong() == key.low())) {
        return new Slot(position, value);
      }
    }
  }

  private static long mix(long number) {
    return new SplittableRandom(number).nextLong();
  }

  private void grow() {
    try (ScratchFile old = file) {
      long end = slots * SLOT_BYTES;
      file = new ScratchFile();
      slots *= 2;
      used = 0;
      for (long at = 0; at < end; at += SLOTS_MIN * SLOT_BYTES) {
        ByteBuffer page = old.read(at, SLOTS_MIN * SLOT_BYTES);
        while (page.hasRemaining()) {
          Key key = new Key(page.getLong(), page.getLong());
          long value = page.getLong() - 1;
          if (value != ABSENT) {
            put(key, value);
          }
        }
      }
    }
  }

  @Override
  public void close() {
    file.close();
  }
}
