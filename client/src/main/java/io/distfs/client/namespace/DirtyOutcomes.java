package io.distfs.client.namespace;

import io.distfs.client.access.AccessTimes;
import io.distfs.client.behind.Foreseen;
import io.distfs.client.behind.WriteBehind;
import io.distfs.client.file.FileServices;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.rescue.Rescue;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes note of what became of changes whose callers did not wait. They are lost only with a
 * session that the leader has ended, or by a defect: then nothing of them is believed any more, and
 * the log names them. Thread-safe.
 */
public final class DirtyOutcomes {
  private static final Logger LOG = LoggerFactory.getLogger(DirtyOutcomes.class);

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final MetadataClient metadata;
  private final MetadataCache cache;
  private final FileServices files;
  private final InvalidationQueue invalidations;
  private final Executor background;
  private final Queue<Foreseen> lost = new ConcurrentLinkedQueue<>();

  public DirtyOutcomes(
      MetadataClient metadata,
      MetadataCache cache,
      FileServices files,
      InvalidationQueue invalidations,
      Executor background) {
    this.metadata = metadata;
    this.cache = cache;
    this.files = files;
    this.invalidations = invalidations;
    this.background = background;
  }

  /** See {@link WriteBehind.Owner#ended}. */
  public void ended(Foreseen change, Outcome outcome) {
    boolean failed = outcome.errno() != Errno.OK;
    if (files.events().endRelocation(change, failed) && failed) {
      cache.invalidateLost(change);
      unmark(change);
      return;
    }
    if (failed) {
      if (outcome.errno() != Errno.EIO) {
        LOG.error("an acknowledged change was rejected with {}: {}", outcome.errno(), change);
      }
      lose(change);
      return;
    }
    unmark(change);
    if (change.mutation() instanceof Mutation.WriteData write) {
      files.rescue().blocks().release(write.blocks());
      if (precededHeldChanges(outcome.result(), change.subject())) {
        return; // their outcomes invalidate the attributes; a query before that would wait for them
      }
    }
    boolean isAsTold = isAsTold(outcome.result(), change.subject());
    boolean onlyFileDiffers = followedContent(outcome.result(), change.subject());
    for (Attributes one : change.after()) {
      if (!isAsTold && !(onlyFileDiffers && one.type() == FileType.DIRECTORY)) {
        cache.invalidate(one.inode());
      }
      if (one.nlink() == 0 && !(change.mutation() instanceof Mutation.WriteData)) {
        unlinked(one, outcome.result());
      }
    }
  }

  /** See {@link WriteBehind.Owner#leftToReplay}. The change stays marked until that has ended. */
  public void leftToReplay(Foreseen change) {
    boolean _ = files.events().endRelocation(change, true);
    cache.invalidateLost(change);
    for (Attributes one : change.after()) {
      files.ledger().markUntilReplayed(markOf(one));
      if (one.type() == FileType.REGULAR) {
        files.events().forgetContent(one.inode());
      }
    }
    unmark(change);
    if (change.mutation() instanceof Mutation.WriteData write) {
      files.rescue().blocks().release(write.blocks()); // the journal holds their memory too
    }
  }

  /** Reports what a replay could not send, as one loss. The blocks of the changes are retained. */
  public void report(List<Foreseen> changes, List<Rescue.Unsent> contents) {
    lock.lock();
    try {
      for (Foreseen change : changes) {
        change.after().forEach(one -> files.ledger().mark(markOf(one)));
        lose(change);
      }
      for (Rescue.Unsent content : contents) {
        files.rescue().add(content, new StateRecord.Dirty(content.inode(), true, null));
      }
      report();
    } finally {
      lock.unlock();
    }
  }

  private static StateRecord.Dirty markOf(Attributes changed) {
    return new StateRecord.Dirty(changed.inode(), changed.type() == FileType.REGULAR, null);
  }

  private void unlinked(Attributes orphan, Result result) {
    InodeId inode = orphan.inode();
    long bytes = orphan.content().allocatedBytes();
    switch (result) {
      case Result.Removed removed -> metadata.unlinkedAhead(inode, removed.orphanSequence(), bytes);
      case Result.Renamed renamed -> metadata.unlinkedAhead(inode, renamed.orphanSequence(), bytes);
      default -> metadata.unlinked(inode); // a second answer does not tell its number
    }
    files.events().removed();
  }

  /** Not where space was reserved or this clock is far off; a second answer tells nothing. */
  private static boolean isAsTold(Result result, Attributes told) {
    Attributes real =
        switch (result) {
          case Result.Node node -> node.attributes();
          case Result.Changed changed -> changed.attributes();
          case Result.Removed removed -> removed.removed();
          case Result.Renamed renamed -> renamed.moved();
          default -> null;
        };
    return real != null && AccessTimes.withAccessTime(real, told.times().atime()).equals(told);
  }

  /**
   * A rename that was predicted before its file's upload had ended is right about the directories.
   */
  private static boolean followedContent(Result result, Attributes told) {
    Attributes real = result instanceof Result.Renamed renamed ? renamed.moved() : null;
    return real != null
        && real.content().version() > told.content().version()
        && real.times().ctime().equals(told.times().ctime());
  }

  private static boolean precededHeldChanges(Result result, Attributes told) {
    return result instanceof Result.Changed(Attributes real)
        && real.version() < told.version()
        && real.content().equals(told.content());
  }

  private void unmark(Foreseen change) {
    change.after().forEach(changed -> files.ledger().unmark(changed.inode()));
  }

  private void lose(Foreseen change) {
    cache.invalidateLost(change);
    files
        .events()
        .lost(change.after(), new FsException(Errno.EIO, "a change did not reach the servers"));
    lost.add(change);
  }

  /** Tells the log and the front end what was lost since the last call. */
  public void report() {
    lock.lock();
    try {
      List<Foreseen> all = new ArrayList<>();
      for (Foreseen next = lost.poll(); next != null; next = lost.poll()) {
        all.add(next);
      }
      if (all.isEmpty() && !files.rescue().hasUnsent()) {
        return;
      }
      files.rescue().report(all, cache.entriesByInode());
      all.forEach(this::unmark);
      background.execute(() -> all.forEach(change -> invalidations.add(change.mutation())));
    } finally {
      lock.unlock();
    }
  }
}
