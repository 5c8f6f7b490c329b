package io.distfs.shared.key;

import io.distfs.shared.id.ServerId;

/** Whose a key is that the cluster knows, and so what may be done with it. */
public sealed interface KeyHolder {
  /** A server of the cluster, and no other one. */
  record Server(ServerId id) implements KeyHolder {}

  /** A machine that mounts: it reads all files and, unless read-only, changes them, as root. */
  record Mount(boolean readOnly) implements KeyHolder {
    /** With the right to write. */
    public Mount() {
      this(false);
    }
  }

  /** Whether the servers refuse every change from it. */
  default boolean readOnly() {
    return false;
  }
}
