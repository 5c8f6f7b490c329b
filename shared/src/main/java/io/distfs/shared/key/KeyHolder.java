package io.distfs.shared.key;

import io.distfs.shared.id.ServerId;
import org.jspecify.annotations.Nullable;

/** Whose a key is that the cluster knows, and so what may be done with it. */
public sealed interface KeyHolder {
  /** A server of the cluster, and no other one. */
  record Server(ServerId id) implements KeyHolder {}

  /**
   * A machine that mounts: it reads files and, unless read-only, changes them.
   *
   * @param scoped null for a key that is root over all files
   */
  record Mount(boolean readOnly, @Nullable ScopedKey scoped) implements KeyHolder {
    /** Without a scope. */
    public Mount(boolean readOnly) {
      this(readOnly, null);
    }

    /** With the right to write. */
    public Mount() {
      this(false);
    }
  }

  /** Whether the servers refuse every change from it. */
  default boolean readOnly() {
    return false;
  }

  /** Null unless the servers confine it to a scope. */
  default @Nullable ScopedKey scoped() {
    return null;
  }
}
