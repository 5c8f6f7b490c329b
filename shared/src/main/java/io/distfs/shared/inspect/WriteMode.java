package io.distfs.shared.inspect;

/**
 * Whether a mount writes behind, and why. Immutable.
 *
 * @param reason a clause for people, such as "the mount has no keeper"
 */
public record WriteMode(boolean writesBehind, String reason) {
  /** As in "write-behind is off: the mount has no keeper", from "off" on. */
  public String text() {
    return (writesBehind ? "on: " : "off: ") + Printable.of(reason);
  }
}
