package io.distfs.client.replay;

import io.distfs.client.call.Waiting;
import io.distfs.client.file.FileServices;
import io.distfs.client.journal.Backlog;
import io.distfs.client.journal.ChangeJournal;
import io.distfs.client.journal.ReplayRecord.Adopter;
import io.distfs.client.journal.ReplayRecord.Change;
import io.distfs.client.journal.ReplayRecord.Damaged;
import io.distfs.client.journal.ReplayRecord.Entry;
import io.distfs.client.journal.ReplayRecord.Origin;
import io.distfs.client.journal.ReplayRecord.Sent;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.namespace.DirtyOutcomes;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.runtime.Scheduler;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the journaled changes of a dead daemon or an ended session, exactly once and in order,
 * and rescues those that cannot be delivered. The client's calls wait meanwhile. Thread-safe. See
 * docs/internals/replay.md.
 *
 * <pre>
 *   their session lives --> resend its open numbers --> send the rest as it is --+
 *            | it ends                                                           +--> rescue
 *            v                                                                   |
 *   a new session adopts it, and learns what was applied --> redo, checked ------+
 * </pre>
 */
public final class Replay {
  private static final Logger LOG = LoggerFactory.getLogger(Replay.class);

  private final MetadataClient metadata;
  private final ChangeJournal journal;
  private final FileServices files;
  private final BacklogRescue rescue;
  private final ReentrantLock running = Scheduler.current().newLock();
  private volatile boolean hasSentAll = true;

  public Replay(MetadataClient metadata, FileServices files, DirtyOutcomes outcomes) {
    this.metadata = metadata;
    this.journal = metadata.changes();
    this.files = files;
    this.rescue = new BacklogRescue(files, outcomes);
  }

  /** Whether the last replay with something to do has lost nothing. */
  public boolean hasSentAll() {
    return hasSentAll;
  }

  /** Returns when the journal is empty. Waits out any outage, until the client is closed. */
  public void run() {
    running.lock();
    try {
      Backlog backlog = journal.backlog();
      Set<Step> superseded = new HashSet<>();
      Backlog rest = backlog;
      if (!backlog.isEmpty()) {
        deliver(backlog, superseded);
        rest = journal.backlog();
      }
      List<Step> lost =
          Step.allOf(rest).stream()
              .filter(step -> !superseded.contains(step) && !isRelocation(step))
              .toList();
      try {
        if (!backlog.isEmpty()) {
          hasSentAll = lost.isEmpty() && backlog.all(Damaged.class).isEmpty();
          rescue.save(lost, rest);
        }
      } finally {
        journal.endReplay(rest);
        files.ledger().endReplay();
      }
    } finally {
      running.unlock();
    }
  }

  private static boolean isRelocation(Step step) {
    return step instanceof Step.Queued(Change change) && change.isRelocation();
  }

  private void deliver(Backlog backlog, Set<Step> superseded) {
    int damaged = backlog.all(Damaged.class).size();
    if (damaged > 0) {
      LOG.error("{} journal records are damaged; the changes from there on are not sent", damaged);
    }
    int entries = backlog.all(Entry.class).size();
    try {
      Backlog left = backlog;
      while (!deliverIn(metadata.sessionForReplay(), left, superseded)) {
        LOG.info("the session of the replay has ended; going on in the next");
        left = journal.backlog();
      }
      LOG.info("replayed a journal of {} entries", entries);
    } catch (FsException e) {
      LOG.error("the remaining changes of the journal are not sent: {}", e.getMessage());
    } catch (RuntimeException e) { // they are rescued all the same
      LOG.error("the replay of the journal has failed", e);
    }
  }

  /** False if the session has ended meanwhile. */
  private boolean deliverIn(MetaSession session, Backlog before, Set<Step> superseded) {
    Origin origin = before.origin();
    if (origin == null) {
      throw new FsException(Errno.EIO, "it is unknown which of them were sent");
    }
    try {
      Waiting.until(session.settled());
      boolean isAdopted = !origin.session().equals(session.id());
      if (isAdopted) {
        adopt(origin, before, session);
      }
      Backlog unsent = journal.backlog();
      if (isAdopted) {
        if (unsent.wasLocked(origin.session())) {
          throw new FsException(
              Errno.ENOLCK, "they may rely on a lock, which another client may have held since");
        }
        journal.adopt(session);
      }
      if (session.alive()) {
        new Delivery(metadata, files, session, unsent, isAdopted || origin.isChecked())
            .run(superseded::add);
      }
    } catch (FsException e) {
      if (session.alive()) {
        throw e;
      }
    }
    return session.alive();
  }

  /** Removes from the journal what the ended session has committed. */
  private void adopt(Origin origin, Backlog backlog, MetaSession session) {
    if (metadata.askLevel() < FeatureLevel.SAFE_DEFAULTS) {
      throw new FsException(
          Errno.EOPNOTSUPP,
          "session %s has ended, and redoing changes needs feature level %d"
              .formatted(origin.session(), FeatureLevel.SAFE_DEFAULTS));
    }
    journal.addAdopter(session);
    Result.Adopted adopted = adopt(origin.session(), origin.nonce(), session);
    for (Adopter earlier : backlog.all(Adopter.class)) {
      if (!earlier.session().equals(session.id())) {
        Result.Adopted _ = adopt(earlier.session(), earlier.nonce(), session); // for the inode IDs
      }
    }
    for (Sent sent : backlog.all(Sent.class)) {
      long sequence = sent.sequence();
      boolean isApplied =
          sequence <= adopted.lastApplied() && !adopted.refused().contains(sequence);
      journal.settle(
          origin.session(),
          sequence,
          isApplied ? Outcome.of(new Result.None()) : Outcome.refused(Errno.EIO));
    }
  }

  private Result.Adopted adopt(SessionId ended, UUID nonce, MetaSession session) {
    return (Result.Adopted)
        metadata.awaitPatiently(
            session.submitPatiently(new Mutation.AdoptSession(ended, nonce)),
            "session " + ended + " was evicted, or has ended too long ago");
  }
}
