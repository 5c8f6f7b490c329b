package io.distfs.shared.wire;

/** A request or response without fields. */
public enum Empty {
  MESSAGE
}
