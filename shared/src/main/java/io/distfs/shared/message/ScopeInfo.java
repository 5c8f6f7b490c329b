package io.distfs.shared.message;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.key.Scope;
import org.jspecify.annotations.Nullable;

/**
 * A scope as administrators see it. Immutable.
 *
 * @param path of its root from the filesystem's; null once that is removed
 */
public record ScopeInfo(Scope scope, @Nullable ByteString path) {
  /** A longer path is shown as the number of its inode. */
  public static final int PATH_BYTES_MAX = 1024;
}
