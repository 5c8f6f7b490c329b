package io.distfs.server.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.server.block.BlockStorage;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the blocks the replicated state has queued for deletion on this server. Thread-safe. What
 * a crash undeletes, the {@link Sweeper} finds again.
 *
 * <p>Blocks freed by compaction are kept for {@link #GRACE_NANOS}: no lease recall tells readers
 * that their file map is stale, and one that loses its blocks again and again fails with EIO.
 */
public final class Reclaimer {
  private static final Logger LOG = LoggerFactory.getLogger(Reclaimer.class);

  /** Forced together, each block file they lie in once: those of one large file lie in all. */
  private static final int PAGE = 16_384;

  static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** How long an order waits for this server to apply the log as far as its leader had. */
  private static final int CATCH_UP_PAUSES_MAX = 100;

  private static final long CATCH_UP_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final BlockTable table;
  private final BlockStorage store;
  private final ReclaimRecord record;
  private final LongSupplier nanoClock;

  /** Held across a whole step: two at once could carry out a row after it was reported done. */
  private final ReentrantLock stepping = Scheduler.current().newLock();

  /** Blocks in their grace period, oldest first; fewer than two pages. */
  @GuardedBy("stepping")
  private final ArrayDeque<Kept> kept = new ArrayDeque<>();

  /** The entries that queued the rows up to here are safe from the loss of a log. */
  @GuardedBy("stepping")
  private long securedUpTo;

  /** Rows up to here are carried out or in {@link #kept}. */
  private volatile long takenUpTo;

  private volatile long doneUpTo;

  private record Kept(BlockTable.Reclaim row, long dueNanos) {}

  /** A reclaimer that goes on where the record ends. */
  public Reclaimer(
      BlockTable table, BlockStorage store, ReclaimRecord record, LongSupplier nanoClock) {
    this.table = table;
    this.store = store;
    this.record = record;
    this.nanoClock = nanoClock;
    this.takenUpTo = record.sequence();
    this.doneUpTo = record.sequence();
  }

  /** The sequence up to which everything queued has been deleted here, durably. */
  public long doneUpTo() {
    return doneUpTo;
  }

  /**
   * Works the queue off until no row up to that one can delete a block of the block table, after a
   * crash either. Blocks in their grace period do not hold it up: they have left the table for
   * good.
   *
   * @throws FsException EAGAIN if some is still to be done
   */
  void requireDone(long sequence) {
    for (int pauses = 0; takenUpTo < sequence; pauses++) {
      if (pauses == CATCH_UP_PAUSES_MAX) {
        throw new FsException(
            Errno.EAGAIN, "deletions are done up to " + takenUpTo + ", wanted up to " + sequence);
      }
      if (!step() && takenUpTo < sequence) {
        Scheduler.current().parkNanos(CATCH_UP_PAUSE_NANOS);
      }
    }
    record.reach(sequence);
  }

  /** Deletes a page of what is queued; whether there may be more. */
  public boolean step() {
    stepping.lock();
    try {
      boolean more = kept.size() < PAGE && takePage();
      deleteDue();
      doneUpTo = kept.isEmpty() ? takenUpTo : kept.getFirst().row().sequence() - 1;
      return more;
    } finally {
      stepping.unlock();
    }
  }

  @GuardedBy("stepping")
  private boolean takePage() {
    long newest = table.newestReclaim(); // before the page: all up to it are in there, or done
    long taken = takenUpTo;
    List<BlockTable.Reclaim> page = table.reclaims(taken, PAGE);
    if (page.isEmpty()) {
      takenUpTo = Math.max(taken, newest);
      return false;
    }
    table.secureStateFor(page);
    boolean whole = true;
    for (BlockTable.Reclaim reclaim : page) {
      whole &= reclaim.repacked() || isDeleted(reclaim.block());
      taken = whole ? reclaim.sequence() : taken;
    }
    store.sync(); // before anybody hears of it: the record that names them goes away then
    long due = nanoClock.getAsLong() + GRACE_NANOS;
    for (BlockTable.Reclaim reclaim : page) {
      if (reclaim.repacked() && reclaim.sequence() <= taken) {
        kept.add(new Kept(reclaim, due));
      }
    }
    takenUpTo = taken;
    return whole && page.size() == PAGE;
  }

  @GuardedBy("stepping")
  private void deleteDue() {
    long now = nanoClock.getAsLong();
    int before = kept.size();
    while (!kept.isEmpty() && now - kept.getFirst().dueNanos() >= 0) {
      BlockTable.Reclaim row = kept.getFirst().row();
      if (row.sequence() > securedUpTo) {
        table.secureState();
        securedUpTo = takenUpTo;
      }
      if (!isDeleted(row.block())) {
        break;
      }
      kept.removeFirst();
    }
    if (kept.size() < before) {
      store.sync();
    }
  }

  /**
   * False where the device has no room to note it, as for a file that shares its space with a copy:
   * it is tried again later, and the blocks behind it make room meanwhile.
   */
  private boolean isDeleted(BlockId block) {
    try {
      boolean _ = store.delete(block);
      return true;
    } catch (FsException e) {
      if (e.errno() != Errno.ENOSPC) {
        throw e;
      }
      LOG.debug("{}: not deleted yet: {}", block, e.getMessage());
      return false;
    }
  }
}
