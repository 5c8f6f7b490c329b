package io.distfs.client.loss;

import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The position of one open, or one call, in the mount errors of a {@link LossLedger}. Thread-safe.
 */
public final class LossWatch {
  private final WriteErrors errors;
  private final StateJournal journal;
  private final AtomicLong seen;

  /** Null for the watch of a single call. */
  private volatile StateRecord.@Nullable LossCursor recorded;

  LossWatch(WriteErrors errors, StateJournal journal) {
    this.errors = errors;
    this.journal = journal;
    this.seen = new AtomicLong(errors.begin());
  }

  /** Keeps its position in the journal until {@link #end}. */
  public void recordAs(InodeId inode, long open) {
    recorded = new StateRecord.LossCursor(inode, open, 0);
    record();
  }

  /** As {@link #recordAs}, from where a predecessor was. */
  public void inherit(StateRecord.LossCursor left) {
    seen.set(left.seen());
    recorded = left;
  }

  /** Its file or directory is closed. */
  public void end() {
    StateRecord.LossCursor last = recorded;
    recorded = null;
    if (last != null && last.seen() != 0) {
      journal.remove(last.key());
    }
  }

  private void record() {
    StateRecord.LossCursor last = recorded;
    if (last != null && last.seen() != seen.get()) {
      var now = new StateRecord.LossCursor(last.inode(), last.open(), seen.get());
      recorded = now;
      journal.put(now);
    }
  }

  /** Throws EIO if something was lost since the last time. */
  void report() {
    report(true);
  }

  /** As {@link #report()}; later opens hear of the loss too, unless it counts as reported. */
  void report(boolean countsAsReported) {
    WriteErrors.News news = errors.tell(seen.get(), countsAsReported);
    seen.accumulateAndGet(news.now(), Math::max);
    record();
    FsException lost = news.error();
    if (lost != null) {
      throw new FsException(Errno.EIO, "changes made on this mount are lost", lost);
    }
  }
}
