package io.distfs.integration.fsx;

import java.util.Arrays;
import java.util.HexFormat;

/** A mount and the oracle differ. */
final class Mismatch extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final int BYTES_SHOWN = 8;

  private Mismatch(String message) {
    super(message);
  }

  static void requireEqual(String what, long expected, long actual) {
    if (actual != expected) {
      throw new Mismatch("%s is %d instead of %d".formatted(what, actual, expected));
    }
  }

  /** Compares bytes read at an offset; of a result that may be short, only those it has. */
  static void requireBytes(long offset, byte[] expected, byte[] actual, boolean mayBeShort) {
    int common = Math.min(expected.length, actual.length);
    int first = Arrays.mismatch(expected, 0, common, actual, 0, common);
    if (first >= 0) {
      int last = common - 1;
      while (expected[last] == actual[last]) {
        last--;
      }
      int shownEnd = Math.min(first + BYTES_SHOWN, last + 1);
      throw new Mismatch(
          "bytes %s differ: they begin with %s instead of %s"
              .formatted(
                  new Range(offset + first, last + 1 - first),
                  HexFormat.of().formatHex(actual, first, shownEnd),
                  HexFormat.of().formatHex(expected, first, shownEnd)));
    }
    requireEqual("the count", mayBeShort ? common : expected.length, actual.length);
  }
}
