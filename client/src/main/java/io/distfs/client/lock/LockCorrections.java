package io.distfs.client.lock;

import io.distfs.client.call.Waiting;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes back what a lock request that timed out may still be granted, and repeats an unlock that
 * timed out. A session's commands apply in order, so a correction follows the request. Thread-safe.
 */
final class LockCorrections {
  private static final Logger LOG = LoggerFactory.getLogger(LockCorrections.class);

  private final MetadataClient metadata;
  private final Delegations delegations;
  private final Executor background;

  LockCorrections(MetadataClient metadata, Delegations delegations, Executor background) {
    this.metadata = metadata;
    this.delegations = delegations;
    this.background = background;
  }

  /** Does not block. */
  void failed(InodeId inode, LockedFile file, FileLock request, FsException failure) {
    if (failure.errno() == Errno.ETIMEDOUT && file.doubt(request)) {
      background.execute(() -> correct(inode, file, request));
    }
  }

  private void correct(InodeId inode, LockedFile file, FileLock like) {
    for (LockedFile.Correction next = file.nextCorrection(like);
        next != null && file.session().alive();
        next = file.nextCorrection(like)) {
      if (!next.mustWait() && isDecided(inode, file, next)) {
        file.corrected(next);
      } else {
        Waiting.pause(Locks.RETRY_PAUSE);
      }
    }
  }

  private boolean isDecided(InodeId inode, LockedFile file, LockedFile.Correction correction) {
    MetaSession session = file.session();
    // Checked when it is numbered: a call that begins later comes after it.
    Supplier<@Nullable Mutation> command =
        () ->
            correction.equals(file.nextCorrection(correction.request()))
                ? new Mutation.SetLock(inode, correction.request())
                : Locks.NOTHING;
    try {
      Outcome outcome =
          delegations.atLeader(
              session, inode, () -> metadata.outcome(session.submitNumbered(command), "lock"));
      return !outcome.equals(Locks.DELEGATED_ELSEWHERE);
    } catch (FsException e) {
      LOG.debug("locks on inode {} are not corrected yet: {}", inode, e.getMessage());
      return false;
    }
  }
}
