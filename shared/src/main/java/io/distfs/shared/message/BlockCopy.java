package io.distfs.shared.message;

import io.distfs.shared.fs.BlockInfo;

/**
 * The leader orders a copy of a block: the server that gets this verifies its replica on disk, or
 * else fetches or restores it from those that have one. Answered when the copy is forced; the reply
 * has no fields. EAGAIN: not now.
 *
 * @param block its row in the block table: length, checksum, and the servers to ask, in this order.
 *     A moved block is copied only by the servers listed; any other verifies its moved form
 * @param deletedBefore the copy counts only on a server that has carried out its queue of deletions
 *     up to this sequence, and never will again
 * @param urgent whether the block is near to being lost, or a command waits: then the target does
 *     not yield to clients
 */
public record BlockCopy(BlockInfo block, long deletedBefore, boolean urgent) {
  public BlockCopy {
    if (deletedBefore < 0) {
      throw new IllegalArgumentException("deletions up to " + deletedBefore);
    }
  }
}
