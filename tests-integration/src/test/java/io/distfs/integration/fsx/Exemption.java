package io.distfs.integration.fsx;

/**
 * A tolerated deviation from a local file, because the kernel uses its cached size without
 * revalidating it. No exemption permits wrong bytes. Each one in force belongs in
 * docs/reference/posix.md; {@code -Ddistfs.fsx.exempt.NAME=true} or {@code false} overrides it.
 */
enum Exemption {
  /** {@code sendfile} ends early after another mount has extended the file. */
  SHORT_SENDFILE,

  /** {@code copy_file_range} ends early after another mount has extended the source. */
  SHORT_COPY,

  /** A mapping faults on pages by which another mount has extended the file. */
  SHORT_MAPPING,

  /** The offset after an O_APPEND write is too small after another mount has extended the file. */
  APPEND_OFFSET_AFTER_GROWTH,

  /** That offset is too large after another mount has truncated the file. */
  APPEND_OFFSET_AFTER_TRUNCATION;

  boolean isInForce() {
    return Boolean.parseBoolean(System.getProperty("distfs.fsx.exempt." + name(), "true"));
  }
}
