package io.distfs.client.meta;

import io.distfs.shared.error.Errno;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Need;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The dirty changes of a session, in their order. Confined to the lock of its pipeline.
 *
 * <pre>
 *   add --> waiting -- cut --> in a piece -- take --> that has a number, is sent in its turn --> remove
 * </pre>
 *
 * <p>Changes behind a {@linkplain QueueBarriers barrier} join the waiting ones when it is lifted.
 */
final class PartQueue {
  /** What leaves together, at most: what one command may cut, too. */
  private static final int PIECE_BYTES_MAX = 512 << 10;

  /**
   * So much leaves however young it is. Busy servers need more than the second that is theirs for
   * twice as much, and the burst would stand still.
   */
  private static final int WAITING_BYTES_MAX = 8 << 20;

  /** With so much uncommitted, whoever changes something waits. */
  private static final int BYTES_MAX = 32 << 20;

  /** So many pieces are under way at once: signs of life travel behind them. */
  private static final int UNDER_WAY_MAX = 4;

  private final ArrayDeque<Pending> waiting = new ArrayDeque<>();
  private final List<Piece> pieces = new ArrayList<>();
  private final QueueBarriers<Pending> barriers = new QueueBarriers<>(this::release);

  private CompletableFuture<Void> newest = CompletableFuture.completedFuture(null);

  /** So many of the first pieces have their numbers. */
  private int taken;

  private int count;
  private int bytes;
  private int waitingBytes;

  /**
   * Of the oldest that waits, which need not be the first: content gathers before it comes here.
   */
  private long sinceNanos;

  private static final class Pending {
    final DirtyChange change;
    final CompletableFuture<Void> over = new CompletableFuture<>();

    /** Whether it was pushed while it was held, and so leaves as soon as it is released. */
    boolean isPushed;

    Pending(DirtyChange change) {
      this.change = change;
    }
  }

  /** What leaves together, and is carried out at once or not at all. */
  static final class Piece {
    private final List<Pending> parts = new ArrayList<>();
    private int bytes;
    private long sinceNanos;

    Mutation.Together mutation() {
      return new Mutation.Together(
          parts.stream().map(each -> each.change.part()).toList(), true, List.of());
    }

    List<Long> positions() {
      return parts.stream().map(each -> each.change.position()).toList();
    }

    /** Tells each what became of it; null if that will never be known. Not under the lock. */
    void ended(@Nullable Outcome whole) {
      List<Outcome> outcomes =
          whole != null && whole.result() instanceof Result.Parts all ? all.outcomes() : List.of();
      try {
        for (int i = 0; i < parts.size(); i++) {
          parts
              .get(i)
              .change
              .ended(i < outcomes.size() ? outcomes.get(i) : Outcome.refused(Errno.EIO));
        }
      } finally {
        parts.forEach(each -> each.over.complete(null));
      }
    }
  }

  /** False as for {@link QueueBarriers#add}. */
  boolean add(DirtyChange change) {
    boolean follows = barriers.firstFile() != null && followsContent(change.part().mutation());
    if (follows) {
      barriers.append(new Pending(change), change.inodes());
    } else if (!barriers.add(new Pending(change), change.inodes())) {
      return false;
    }
    change.journal(follows);
    count++;
    bytes += change.bytes();
    return true;
  }

  private static boolean followsContent(Mutation mutation) {
    return mutation instanceof Mutation.Rename
        || (mutation instanceof Mutation.SetAttributes set && set.change().size() == null);
  }

  private void release(Pending pending) {
    DirtyChange change = pending.change;
    sinceNanos = waiting.isEmpty() ? change.sinceNanos() : older(sinceNanos, change);
    newest = pending.over;
    waiting.add(pending);
    waitingBytes += change.bytes();
    if (pending.isPushed) {
      cut();
    }
  }

  QueueBarriers<?> barriers() {
    return barriers;
  }

  /** The lowest block id that a held change references, or {@code Long.MAX_VALUE}. */
  long lowestHeldBlock() {
    return barriers
        .held()
        .flatMap(pending -> Need.of(pending.change.part().mutation()).blocks().stream())
        .mapToLong(BlockId::value)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  private static long older(long nanos, DirtyChange change) {
    return change.sinceNanos() - nanos < 0 ? change.sinceNanos() : nanos;
  }

  /** See {@link DirtyQueue#push(InodeId)}. */
  CompletableFuture<Void> push(@Nullable InodeId file) {
    cut();
    Pending held = barriers.lastBefore(file);
    if (held == null) {
      return newest;
    }
    held.isPushed = true;
    return held.over;
  }

  /** How many are not committed. */
  int count() {
    return count;
  }

  private boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  /** Whether those that wait are many, or one is from before that time. */
  boolean isDue(long beforeNanos) {
    return hasWaiting() && (waitingBytes >= WAITING_BYTES_MAX || sinceNanos - beforeNanos <= 0);
  }

  /** Whether more may come: not while something from before that time is uncommitted. */
  boolean hasRoom(long beforeNanos) {
    return bytes < BYTES_MAX
        && !isDue(beforeNanos)
        && (pieces.isEmpty() || pieces.getFirst().sinceNanos - beforeNanos > 0);
  }

  /** Makes pieces of all that wait. */
  void cut() {
    while (hasWaiting()) {
      pieces.add(nextPiece());
    }
  }

  /** Whether changes that have left are not committed yet. */
  boolean hasPieces() {
    return !pieces.isEmpty();
  }

  /** Whether a piece has no number yet. */
  boolean hasUntaken() {
    return taken < pieces.size();
  }

  /** Whether one has none that could be sent now. */
  boolean hasSendable() {
    return hasUntaken() && taken < UNDER_WAY_MAX;
  }

  /** The next piece, to be given its number. */
  Piece take() {
    return pieces.get(taken++);
  }

  private Piece nextPiece() {
    Piece piece = new Piece();
    piece.sinceNanos = waiting.getFirst().change.sinceNanos();
    do {
      Pending next = waiting.remove();
      piece.parts.add(next);
      piece.bytes += next.change.bytes();
      piece.sinceNanos = older(piece.sinceNanos, next.change);
    } while (hasWaiting()
        && piece.parts.size() < Mutation.Together.PARTS_MAX
        && piece.bytes + waiting.getFirst().change.bytes() <= PIECE_BYTES_MAX);
    waitingBytes -= piece.bytes;
    return piece;
  }

  boolean mayBeSent(Piece piece) {
    return pieces.indexOf(piece) < UNDER_WAY_MAX;
  }

  /** A piece has its outcome. */
  void remove(Piece piece) {
    pieces.remove(piece);
    taken--;
    count -= piece.parts.size();
    bytes -= piece.bytes;
  }
}
