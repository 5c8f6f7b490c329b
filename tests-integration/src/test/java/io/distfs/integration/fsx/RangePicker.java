package io.distfs.integration.fsx;

import static io.distfs.integration.fsx.Range.PAGE_BYTES;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Draws offsets in one file where caches go wrong: at page boundaries, in the last page, at sizes
 * that a kernel may still have cached, and in the range changed last. Not thread-safe.
 */
final class RangePicker {
  private static final int SIZES_REMEMBERED = 4;
  private static final int RECORD_BYTES_MAX = 200;

  private final RandomGenerator random;
  private final int sizeMax;

  /** The current one is last. */
  private final List<Long> sizes = new ArrayList<>(List.of(0L));

  private Range lastChange = new Range(0, 1);

  RangePicker(RandomGenerator random, int sizeMax) {
    this.random = random;
    this.sizeMax = sizeMax;
  }

  void resized(long size) {
    sizes.add(size);
    if (sizes.size() > SIZES_REMEMBERED) {
      sizes.removeFirst();
    }
  }

  void changed(Range range) {
    lastChange = range;
  }

  /** Only reads that end within a kernel's cached size leave that size stale. */
  Range toRead() {
    return switch (random.nextInt(6)) {
      case 0 -> lastChange;
      case 1 -> lastChange.alignedTo(PAGE_BYTES);
      case 2 -> endingAt(recentSize());
      case 3 -> endingAt(offset());
      case 4 -> new Range(0, random.nextBoolean() ? sizeMax : length());
      default -> startingAt(offset());
    };
  }

  /** A byte whose read caches the last page, and most likely leaves a stale size as it is. */
  Range startOfLastPage() {
    long last = Math.max(0, sizes.getLast() - 1);
    return new Range(last - last % PAGE_BYTES, 1);
  }

  /** From the start of the page in which the last change began to that change's end. */
  Range upToLastChange() {
    long start = lastChange.alignedTo(PAGE_BYTES).offset();
    return new Range(start, (int) (lastChange.end() - start));
  }

  Range toChange() {
    return switch (random.nextInt(6)) {
      case 0, 1 -> startingAt(sizes.getLast());
      case 2 -> endingAt(offset());
      default -> startingAt(offset());
    };
  }

  long newSize() {
    return random.nextInt(8) == 0 ? 0 : offset();
  }

  int length() {
    return switch (random.nextInt(24)) {
      case 0 -> 1 + random.nextInt(sizeMax);
      case 1, 2, 3 -> 1 + random.nextInt(3 * PAGE_BYTES);
      case 4, 5, 6 -> PAGE_BYTES * random.nextInt(1, 3) + random.nextInt(-1, 2);
      default -> 1 + random.nextInt(RECORD_BYTES_MAX);
    };
  }

  private Range startingAt(long offset) {
    long start = Math.min(offset, sizeMax - 1);
    return new Range(start, (int) Math.min(length(), sizeMax - start));
  }

  private Range endingAt(long offset) {
    long end = Math.max(offset, 1);
    int length = (int) Math.min(length(), end);
    return new Range(end - length, length);
  }

  private long offset() {
    long landmark =
        switch (random.nextInt(6)) {
          case 0, 1 -> sizes.getLast();
          case 2, 3 -> recentSize();
          case 4 -> lastChange.offset();
          default -> random.nextInt(sizeMax);
        };
    long pageStart = landmark - landmark % PAGE_BYTES;
    long offset =
        switch (random.nextInt(6)) {
          case 0 -> pageStart + PAGE_BYTES * random.nextLong(2) + random.nextInt(-1, 2);
          case 1 -> pageStart + random.nextInt(PAGE_BYTES);
          case 2, 3 -> landmark + random.nextInt(-RECORD_BYTES_MAX, RECORD_BYTES_MAX);
          default -> landmark;
        };
    return Math.clamp(offset, 0, sizeMax);
  }

  private long recentSize() {
    return sizes.get(random.nextInt(sizes.size()));
  }
}
