package io.distfs.mount.takeover;

/** A keeper that holds a mount's descriptors for the daemon that a supervisor starts next. */
interface DescriptorStore {
  /** Has it hold them from now on. */
  void keep(Descriptors descriptors);

  /** The mount ends: it closes them. */
  void drop(Descriptors descriptors);

  /** This daemon does not store the descriptors again. */
  default void leave() {}

  /** Whether it holds them now, as far as can be known. */
  default boolean isHolding() {
    return true;
  }
}
