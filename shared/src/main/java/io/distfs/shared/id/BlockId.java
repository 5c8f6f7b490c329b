package io.distfs.shared.id;

import io.distfs.shared.Supported;

/** Identifier of an immutable block; handed out in grants, never reused. Immutable. */
@Supported
public record BlockId(long value) implements Comparable<BlockId> {
  @Override
  public int compareTo(BlockId other) {
    return Long.compareUnsigned(value, other.value);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof BlockId id && id.value == value;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(value);
  }

  @Override
  public String toString() {
    return Long.toHexString(value);
  }
}
