package io.distfs.shared.message;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The leader's long scans of the metadata, whose progress the state can hold. */
public enum Walk {
  REPAIR(1),
  COMPACTION(2),
  MIGRATION(3),
  INLINE_RELIEF(4);

  /** Limit of a position, and of a result. */
  public static final int STATE_BYTES_MAX = 16 << 10;

  private final int tag;

  Walk(int tag) {
    this.tag = tag;
  }

  /** The number in formats. */
  public int tag() {
    return tag;
  }

  /** Null for an unknown tag. */
  public static @Nullable Walk ofTag(int tag) {
    return Stream.of(values()).filter(walk -> walk.tag == tag).findFirst().orElse(null);
  }
}
