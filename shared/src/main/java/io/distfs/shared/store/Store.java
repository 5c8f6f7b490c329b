package io.distfs.shared.store;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An object store as {@code distfs stores add} has defined it. Immutable.
 *
 * @param prefix of all keys, without a slash at either end
 */
public record Store(StorageClass.InStore id, StoreAccess access, String prefix) {
  /** Most stores in a cluster. */
  public static final int COUNT_MAX = 16;

  private static final int PREFIX_LENGTH_MAX = 256;
  private static final Pattern SEGMENT = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]*");

  /** EINVAL with the cause unless it is well-formed. */
  public void validate() {
    access.validate();
    if (prefix.length() > PREFIX_LENGTH_MAX
        || !Stream.of(prefix.split("/", -1)).allMatch(SEGMENT.asMatchPredicate())) {
      throw new FsException(
          Errno.EINVAL,
          "invalid prefix; use up to 256 letters, digits and _ . -, with single slashes between names");
    }
  }

  /** The key of an object in the bucket. */
  public String key(String name) {
    return prefix + "/" + name;
  }
}
