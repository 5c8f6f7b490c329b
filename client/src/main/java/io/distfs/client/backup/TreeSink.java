package io.distfs.client.backup;

import io.distfs.shared.fs.ByteString;
import java.util.function.Predicate;

/**
 * Receives what is intact in a backup, in the order of its {@link Item}s. Does nothing by default.
 */
interface TreeSink {
  /**
   * Tells of each node long before {@link #node}.
   *
   * @return which chunks of a regular file the sink has already; asked on any thread
   */
  default Predicate<Item.Chunk> expect(Item.Node node) {
    return _ -> false;
  }

  /** Any node. A regular file goes on with its data, and then its end. */
  default void node(Item.Node node) {}

  default void data(Item.Node file, long offset, ByteString bytes) {}

  /** A file that is not whole must be discarded. */
  default void end(Item.Node file, boolean isWhole) {}

  /** A further name of a node that was whole. */
  default void link(Item.Link link) {}
}
