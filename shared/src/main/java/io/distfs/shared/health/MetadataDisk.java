package io.distfs.shared.health;

/**
 * The filesystem of a server's data directory.
 *
 * @param isLow whether so little is free that an administrator should act, before metadata cannot
 *     grow
 * @param damage what is known to be wrong with the metadata on it; empty if nothing
 */
public record MetadataDisk(long freeBytes, long totalBytes, boolean isLow, String damage) {
  /** Without known damage. */
  public MetadataDisk(long freeBytes, long totalBytes, boolean isLow) {
    this(freeBytes, totalBytes, isLow, "");
  }

  /** The same with this damage. */
  public MetadataDisk withDamage(String finding) {
    return new MetadataDisk(freeBytes, totalBytes, isLow, finding);
  }
}
