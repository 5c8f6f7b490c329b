package io.distfs.shared.store;

import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.fs.ByteString;
import java.util.HexFormat;

/**
 * The secret from which the key of each object is derived. Prints as nothing of itself. Immutable.
 */
public record ClusterKey(ByteString bytes) {
  /** Its length. */
  public static final int BYTES = 32;

  private static final String PREFIX = "distfs-key-1-";

  public ClusterKey {
    if (bytes.length() != BYTES) {
      throw new IllegalArgumentException("a cluster key of " + bytes.length() + " bytes");
    }
  }

  /**
   * The line of {@code distfs stores key}. It ends in a checksum, which tells a typing error from
   * another key.
   */
  public String text() {
    return PREFIX
        + HexFormat.of().formatHex(bytes.toByteArray())
        + HexFormat.of().toHexDigits(new Crc32c().of(bytes.asBuffer()));
  }

  @Override
  public String toString() {
    return "ClusterKey";
  }
}
