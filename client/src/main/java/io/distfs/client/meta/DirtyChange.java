package io.distfs.client.meta;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import java.util.List;

/** A change whose caller was told that it is done, and that is not committed yet. */
public interface DirtyChange {
  /** What is sent. */
  Mutation.Together.Part part();

  /** The inodes that it changes, which decide its position among barriers. */
  default List<InodeId> inodes() {
    return Footprint.of(part().mutation()).inodes();
  }

  /** Of its journal entry. */
  long position();

  /**
   * It has joined the queue, and cannot be sent before this returns.
   *
   * @param followsBarriers false if it precedes the barrier of its file, should there be one
   */
  void journal(boolean followsBarriers);

  /** About how long that is. */
  int bytes();

  /** Since when its caller knows, by the client's clock. */
  long sinceNanos();

  /** It has its outcome, or is lost with its session: EIO. Called once; must not block. */
  void ended(Outcome outcome);
}
