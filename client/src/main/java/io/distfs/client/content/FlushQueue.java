package io.distfs.client.content;

import io.distfs.client.content.FlushBatch.Stage;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.Mutation;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The batches of one file that are on their way, in the order in which they left the buffer, which
 * is that of their commits; for their stages see {@link DirtyContent}. Confined to the lock of
 * {@link FileContent}.
 */
public final class FlushQueue {
  private final Deque<FlushBatch> batches = new ArrayDeque<>();
  private CompletableFuture<Void> tail = CompletableFuture.completedFuture(null);

  /** All its bytes are in blocks on the servers. */
  public void stored(FlushBatch batch, List<FlushBatch.Stored> blocks) {
    batch.stored = List.copyOf(blocks);
    if (batch.stage == Stage.LEAVING) {
      batch.stage = Stage.STORED;
    }
  }

  /** A command with these is about to be sent; throws where bytes before them are lost. */
  public void sending(List<FlushBatch> together) {
    together.forEach(FlushQueue::requireNotLost);
    together.forEach(batch -> batch.stage = Stage.SENT);
  }

  /** The servers have not carried out what was sent with these. */
  public void refused(List<FlushBatch> together) {
    for (FlushBatch batch : together) {
      if (batch.stage == Stage.SENT) {
        batch.stage = batch.stored.isEmpty() ? Stage.LEAVING : Stage.STORED;
      }
    }
  }

  /** The server has placed an appended batch there. */
  public void landed(FlushBatch batch, long offset) {
    batch.shift = offset;
  }

  /** The command with these has ended; null if it was carried out. */
  public void ended(List<FlushBatch> together, @Nullable FsException failure) {
    FlushBatch.Outcome outcome = new FlushBatch.Outcome(failure);
    together.forEach(batch -> batch.outcome = outcome);
  }

  /** Throws where the batch must not be sent any more, or cannot. */
  public void requireWanted(FlushBatch batch) {
    requireNotLost(batch);
    if (!batch.session().alive()) {
      throw new FsException(Errno.EIO, "session " + batch.session().id() + " is lost");
    }
  }

  private static void requireNotLost(FlushBatch batch) {
    FsException lost = batch.lost;
    if (lost != null) {
      throw new FsException(lost.errno(), "preceding data is lost", lost);
    }
  }

  /** Puts in a batch, made to wait for the one before it. */
  void add(FlushBatch batch) {
    batches.add(batch);
    tail = batch.over();
  }

  /** A batch is committed or has failed. */
  void remove(FlushBatch batch) {
    batches.remove(batch);
  }

  /** All batches, oldest first. */
  List<FlushBatch> all() {
    return List.copyOf(batches);
  }

  /** The one whose turn it is, or null. */
  @Nullable FlushBatch first() {
    return batches.peek();
  }

  /** Ends when every batch put in so far is over. */
  CompletableFuture<Void> tail() {
    return tail;
  }

  /**
   * A batch whose turn it is, and those right behind it that one command can commit with it: on the
   * servers, by the same session, and further on in the file.
   */
  List<FlushBatch> storedFrom(FlushBatch first) {
    List<FlushBatch> together = new ArrayList<>(List.of(first));
    int segments = first.segments();
    for (FlushBatch next : batches) {
      if (next == first) {
        continue;
      }
      segments += next.segments();
      if (segments > Mutation.SEGMENTS_MAX || !isCommittedWith(together.getLast(), next)) {
        break;
      }
      together.add(next);
    }
    return together;
  }

  private static boolean isCommittedWith(FlushBatch batch, FlushBatch next) {
    return next.stage == Stage.STORED
        && !batch.isAppend()
        && !next.isAppend()
        && next.session() == batch.session()
        && next.ranges().getFirst().from() >= batch.ranges().getLast().to();
  }

  /** Batches from an offset on that were not appended are given up; they fail by themselves. */
  List<FlushBatch> loseFrom(long offset, FsException reason) {
    List<FlushBatch> lost = new ArrayList<>();
    for (FlushBatch batch : batches) {
      if (!batch.isAppend() && batch.ranges().getFirst().from() >= offset) {
        batch.stage = Stage.LOST;
        batch.lost = reason;
        lost.add(batch);
      }
    }
    return lost;
  }

  /**
   * Appended bytes that the server cannot have placed yet go behind all before them.
   *
   * @param size of the file as committed
   * @return first byte behind all
   */
  long place(long size) {
    long end = size;
    for (FlushBatch batch : batches) {
      if (batch.isAppend() && batch.stage != Stage.SENT) {
        batch.shift = end;
      }
      end = batch.stage == Stage.LOST ? end : Math.max(end, batch.end());
    }
    return end;
  }

  /** Copies what is here of a range into the target, whose index 0 is the range's begin. */
  void overlay(Ranges.Range part, ByteBuffer target, Ranges covered) {
    batches.forEach(batch -> batch.overlay(part, target, covered));
  }

  /** First byte of a range whose place the server has not told; {@code to} if there is none. */
  long floatingFrom(long from, long to) {
    long first = to;
    for (FlushBatch batch : batches) {
      if (batch.isAppend() && batch.end() > from) {
        first = Math.min(first, Math.max(from, batch.shift));
      }
    }
    return first;
  }

  /** See {@link DirtyContent#hasEdits}. */
  boolean hasEdits(long from, long to) {
    for (FlushBatch batch : batches) {
      if (batch.hasEdits() && batch.ranges().getFirst().from() < to && batch.end() > from) {
        return true;
      }
    }
    return false;
  }

  /** Puts in which bytes of the file are here, and may reach the servers. */
  void addRanges(Ranges ranges) {
    for (FlushBatch batch : batches) {
      if (batch.stage != Stage.LOST) {
        batch.ranges().forEach(r -> ranges.add(r.from() + batch.shift, r.to() + batch.shift));
      }
    }
  }

  /** First byte after all that is here and may reach the servers; 0 if nothing does. */
  long end() {
    long end = 0;
    for (FlushBatch batch : batches) {
      end = batch.stage == Stage.LOST ? end : Math.max(end, batch.end());
    }
    return end;
  }

  /** Number of bytes here. */
  long bytes() {
    long bytes = 0;
    for (FlushBatch batch : batches) {
      bytes += batch.bytes();
    }
    return bytes;
  }
}
