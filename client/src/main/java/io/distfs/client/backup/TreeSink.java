package io.distfs.client.backup;

import io.distfs.shared.fs.ByteString;

/**
 * Receives what is intact in a backup, in the order of its {@link Item}s. Does nothing by default.
 */
interface TreeSink {
  /** Any node. A regular file goes on with its data, and then its end. */
  default void node(Item.Node node) {}

  default void data(Item.Node file, long offset, ByteString bytes) {}

  /** A file that is not whole must be discarded. */
  default void end(Item.Node file, boolean isWhole) {}

  /** A further name of a node that was whole. */
  default void link(Item.Link link) {}
}
