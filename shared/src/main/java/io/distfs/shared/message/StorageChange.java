package io.distfs.shared.message;

import io.distfs.shared.fs.BlockInfo;
import java.util.List;

/** A change that the leader commits for storage classes. Internal. Immutable. */
public sealed interface StorageChange
    permits StorageChange.GrantMoves, StorageChange.MoveBlocks, StoreChange {
  /**
   * Opens a range of IDs for {@link MoveBlocks}, and closes the previous one. The result is {@link
   * Result.Granted}.
   */
  record GrantMoves() implements StorageChange {}

  /**
   * Gives blocks a new form, and has the old one deleted. Of a move that is stale or unsafe the new
   * one is deleted. ESTALE unless the IDs {@code firstId <= id < endId} are open; they and all
   * below are closed.
   */
  record MoveBlocks(long firstId, long endId, List<Move> moves) implements StorageChange {
    /** Greatest number of moves. */
    public static final int MOVES_MAX = 64;

    public MoveBlocks {
      moves = List.copyOf(moves);
    }
  }

  /**
   * One block of {@link MoveBlocks}.
   *
   * @param target the block in its new form
   * @param version of the row before that form was written
   * @param isVerified whether all of that form was written and read back
   */
  record Move(BlockInfo target, long version, boolean isVerified) {}
}
