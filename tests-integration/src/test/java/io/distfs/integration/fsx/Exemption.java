package io.distfs.integration.fsx;

/**
 * A tolerated deviation from a local file, mostly because the kernel uses its cached size without
 * revalidating it. No exemption permits wrong bytes. Each one in force belongs in
 * docs/reference/posix.md; {@code -Ddistfs.fsx.exempt.NAME=true} or {@code false} overrides it.
 */
enum Exemption {
  /** {@code sendfile} ends early after another mount has extended the file. */
  SHORT_SENDFILE(false),

  /** {@code copy_file_range} ends early after another mount has extended the source. */
  SHORT_COPY(false),

  /** A mapping faults on pages by which another mount has extended the file. */
  SHORT_MAPPING(false),

  /** The offset after an O_APPEND write is too small after another mount has extended the file. */
  APPEND_OFFSET_AFTER_GROWTH(false),

  /** That offset is too large after another mount has truncated the file. */
  APPEND_OFFSET_AFTER_TRUNCATION(true),

  /** The file's other descriptors on that mount report a refused write once more, at fsync. */
  EDQUOT_ON_OTHER_DESCRIPTORS(true);

  private final boolean byDefault;

  Exemption(boolean byDefault) {
    this.byDefault = byDefault;
  }

  boolean isInForce() {
    String override = System.getProperty("distfs.fsx.exempt." + name());
    return override == null ? byDefault : Boolean.parseBoolean(override);
  }
}
