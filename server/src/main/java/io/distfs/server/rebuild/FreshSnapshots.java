package io.distfs.server.rebuild;

import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.raft.RaftMember;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.runtime.Futures;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** Takes Raft snapshots on demand. Calls block; thread-safe. */
public record FreshSnapshots(RaftMember raft, MetadataState state, SystemCommands commands) {
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(10);

  /** A snapshot reads the files that are new since the last one, after a restart all of them. */
  private static final Duration SNAPSHOT_LIMIT = Duration.ofMinutes(10);

  /**
   * Commits an entry that changes nothing.
   *
   * @throws FsException if this server does not lead, or has no quorum
   */
  void commitEntry() {

    await(
        commands.propose(new Mutation.Members(new MemberChange.NoteLogs(List.of()))), COMMIT_LIMIT);
  }

  /**
   * Makes the newest snapshot cover everything that is applied now.
   *
   * @throws FsException EAGAIN, EBUSY or EIO if it does not
   */
  void take() {
    long applied = state.appliedIndex();
    await(raft.snapshot(), SNAPSHOT_LIMIT);
    if (raft.snapshots().index() < Math.max(applied, 1)) {
      throw new FsException(Errno.EAGAIN, "no snapshot of entry " + applied + " yet");
    }
  }

  private static void await(CompletableFuture<?> result, Duration limit) {
    try {
      Object _ =
          Futures.get(
              result,
              limit.toNanos(),
              cause -> Futures.asFsException(cause, Errno.EAGAIN, Reasons.of(cause)));
    } catch (TimeoutException e) {
      throw new FsException(Errno.EAGAIN, Reasons.of(e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FsException(Errno.EINTR, "the server is stopping", e);
    }
  }
}
