package io.distfs.client.loss;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Losses of what was acknowledged and belongs to no open file: told once to the fsync(2) of all
 * that was open then, as anybody may have built on it; and to what is opened later until one was
 * told. Thread-safe.
 */
public final class MountLosses {
  private final WriteErrors errors = new WriteErrors(() -> {});

  /** What one open has been told. */
  public final class Watch {
    private final AtomicLong seen = new AtomicLong(errors.begin());

    /** Throws EIO if something was lost since the last time. */
    public void report() {
      WriteErrors.News news = errors.tell(seen.get(), true);
      seen.accumulateAndGet(news.now(), Math::max);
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
