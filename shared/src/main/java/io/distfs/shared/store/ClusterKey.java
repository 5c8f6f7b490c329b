package io.distfs.shared.store;

import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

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

  /**
   * Reads a {@link SecretFile} with the line of {@link #text}, also as JSON. EINVAL, which quotes
   * none of it.
   */
  public static ClusterKey parse(byte[] file) {
    List<String> lines = SecretFile.lines(file);
    String text =
        SecretFile.isJson(lines)
            ? SecretFile.json(lines).map(json -> String.valueOf(json.get("key"))).orElse("")
            : String.join("\n", lines);
    String line = text.toLowerCase(Locale.ROOT);
    if (!line.matches(PREFIX + "[0-9a-f]{" + 2 * (BYTES + Integer.BYTES) + "}")) {
      throw new FsException(
          Errno.EINVAL,
          "expected the one line that 'distfs stores key' prints: "
              + PREFIX
              + " and 72 hex digits");
    }
    var key =
        new ClusterKey(
            ByteString.wrap(
                HexFormat.of().parseHex(line, PREFIX.length(), PREFIX.length() + 2 * BYTES)));
    if (!key.text().equals(line)) {
      throw new FsException(
          Errno.EINVAL, "the key does not match its checksum; look for a typing error");
    }
    return key;
  }

  @Override
  public String toString() {
    return "ClusterKey";
  }
}
