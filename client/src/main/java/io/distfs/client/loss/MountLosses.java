package io.distfs.client.loss;

import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Losses of what was acknowledged and belongs to no open file: told once to the fsync(2) of all
 * that was open then, as anybody may have built on it; and to what is opened later until one was
 * told. Thread-safe.
 */
public final class MountLosses {
  private final StateJournal journal;
  private final WriteErrors errors;

  public MountLosses() {
    this(StateJournal.NONE);
  }

  /** Internal: losses that outlive the process. */
  public MountLosses(StateJournal journal) {
    this.journal = journal;
    this.errors = new WriteErrors(() -> {}, StateRecord.Errors.MOUNT, journal);
  }

  /** Continues with a predecessor's losses. */
  void inherit(StateRecord.Errors left) {
    errors.inherit(left);
  }

  /** What one open has been told. */
  public final class Watch {
    private final AtomicLong seen = new AtomicLong(errors.begin());

    /** Null for the watch of a single call. */
    private volatile StateRecord.@Nullable LossCursor recorded;

    /** Internal: keeps its position in the journal until {@link #end}. */
    public void recordAs(InodeId inode, long open) {
      recorded = new StateRecord.LossCursor(inode, open, 0);
      record();
    }

    /** Internal: as {@link #recordAs}, from where a predecessor was. */
    public void inherit(StateRecord.LossCursor left) {
      seen.set(left.seen());
      recorded = left;
    }

    /** Internal: its file or directory is closed. */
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
    public void report() {
      WriteErrors.News news = errors.tell(seen.get(), true);
      seen.accumulateAndGet(news.now(), Math::max);
      record();
      FsException lost = news.error();
      if (lost != null) {
        throw new FsException(Errno.EIO, "changes made on this mount are lost", lost);
      }
    }
  }

  /** Something is lost. */
  public void add(FsException why) {
    errors.add(why, 0);
  }

  /** For something that is opened now. */
  public Watch watch() {
    return new Watch();
  }
}
