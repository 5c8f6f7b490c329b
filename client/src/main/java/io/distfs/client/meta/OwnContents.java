package io.distfs.client.meta;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Versions;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.runtime.Scheduler;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Which versions of files' contents this client itself has made: what a front end has cached is
 * still right after them, as it went through the same hands. Bounded; of a file that is forgotten,
 * or whose outcomes came out of order, less is claimed than is so. Thread-safe.
 */
public final class OwnContents {
  private static final int FILES_MAX = 65_536;

  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final Map<InodeId, Run> runs = new LruMap<>(FILES_MAX, LruMap.Use.ACCESS);

  /** The newest versions in a row that are own: those after the first, up to the last. */
  private record Run(long after, long last) {}

  /** Takes note of what a command of this client has brought about. */
  void carriedOut(Mutation mutation, Result result) {

    Attributes changed = changedContent(mutation, result);
    if (changed != null) {
      made(changed);
    }
  }

  /** This client has made the content that these attributes are of. */
  public void made(Attributes changed) {
    long version = changed.content().version();
    lock.lock();
    try {
      Run run = runs.get(changed.inode());
      if (run == null || version > run.last() + 1) {
        runs.put(changed.inode(), new Run(version - 1, version));
      } else if (version == run.last() + 1) {
        runs.put(changed.inode(), new Run(run.after(), version));
      }
    } finally {
      lock.unlock();
    }
  }

  /** What was made never came to the servers: others will make the same versions. */
  public void forget(InodeId inode) {
    lock.lock();
    try {
      runs.remove(inode);
    } finally {
      lock.unlock();
    }
  }

  /** Whether each version of an inode's content after one, up to another, is certainly own. */
  public boolean madeAll(InodeId inode, long after, long upTo) {
    if (after == upTo) {
      return true;
    }
    lock.lock();
    try {
      Run run = runs.get(inode);
      return run != null && run.after() <= after && after < upTo && upTo <= run.last();
    } finally {
      lock.unlock();
    }
  }

  /** As {@link #madeAll}, where packing counts as no change. False after a negative version. */
  public boolean madeAllButPacks(InodeId inode, long after, long upTo) {
    long packs = upTo - Versions.changes(upTo);
    return after >= 0 && madeAll(inode, packs + Versions.changes(after), upTo);
  }

  /** The attributes after a command that counts one version of the content; null after others. */
  private static @Nullable Attributes changedContent(Mutation mutation, Result result) {
    boolean counts = !Footprint.of(mutation).contents().isEmpty();
    return switch (result) {
      case Result.Changed changed when counts -> changed.attributes();
      case Result.Appended appended when counts -> appended.attributes();
      case Result.Advanced advanced when counts && advanced.done() > 0 -> advanced.attributes();
      default -> null;
    };
  }
}
