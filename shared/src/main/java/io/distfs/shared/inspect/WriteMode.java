package io.distfs.shared.inspect;

/**
 * Whether a mount writes behind, and why. Immutable.
 *
 * @param reason a clause for people, such as "the mount has no keeper"
 */
public record WriteMode(boolean writesBehind, String reason) {
  /** For example "off: the mount has no keeper". */
  public String text() {
    return (writesBehind ? "on: " : "off: ") + Printable.of(reason);
  }
}
