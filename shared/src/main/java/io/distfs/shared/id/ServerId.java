package io.distfs.shared.id;

import io.distfs.shared.Supported;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;

/**
 * Small number of a server within its cluster (1..65535), given at birth and never reused. The
 * server's UUID stands beside it in the cluster map; its address may change.
 */
@Supported
public record ServerId(int value) implements Comparable<ServerId> {
  /** Greatest server number; two bytes in every format. */
  public static final int VALUE_MAX = 0xFFFF;

  public ServerId {
    if (value < 1 || value > VALUE_MAX) {
      throw new IllegalArgumentException("server id out of range 1..65535: " + value);
    }
  }

  /**
   * The number that somebody typed.
   *
   * @throws FsException EINVAL if no server can have it
   */
  public static ServerId typed(int number) {
    if (number < 1 || number > VALUE_MAX) {
      throw new FsException(
          Errno.EINVAL, "no server has ID " + number + ": 'distfs servers' shows them");
    }
    return new ServerId(number);
  }

  @Override
  public int compareTo(ServerId other) {
    return Integer.compare(value, other.value);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ServerId id && id.value == value;
  }

  @Override
  public int hashCode() {
    return Integer.hashCode(value);
  }

  @Override
  public String toString() {
    return Integer.toString(value);
  }
}
