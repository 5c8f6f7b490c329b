package io.distfs.shared.key;

import java.util.EnumSet;
import java.util.Set;

/** An administrative action that a {@link Scope} may permit within its tree. */
public enum Right {
  SNAPSHOT_CREATE(1, "snapshot-create"),
  SNAPSHOT_DELETE(2, "snapshot-delete"),
  SETTINGS(4, "settings");

  private final int bit;
  private final String word;

  Right(int bit, String word) {
    this.bit = bit;
    this.word = word;
  }

  /** The name on the command line and in JSON. */
  public String word() {
    return word;
  }

  /** A set of rights as rows and messages have it. */
  public static int maskOf(Set<Right> rights) {
    return rights.stream().mapToInt(right -> right.bit).sum();
  }

  /** The rights of a mask; IllegalArgumentException if it has an unknown bit. */
  public static Set<Right> ofMask(int mask) {
    Set<Right> rights = EnumSet.allOf(Right.class);
    rights.removeIf(right -> (mask & right.bit) == 0);
    if (maskOf(rights) != mask) {
      throw new IllegalArgumentException("unknown rights in the mask " + mask);
    }
    return rights;
  }
}
