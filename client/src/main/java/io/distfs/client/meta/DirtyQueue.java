package io.distfs.client.meta;

import io.distfs.client.clock.Deadline;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Where the changes of a session wait that are not waited for. They leave in their order, before
 * whatever is submitted later, and have no deadline: they end with their outcome, or with the
 * session. Thread-safe.
 */
public final class DirtyQueue {
  private final MetaSession session;
  private final MutationPipeline pipeline;
  private final IdGrants inodes;

  DirtyQueue(MetaSession session, MutationPipeline pipeline, IdGrants inodes) {
    this.session = session;
    this.pipeline = pipeline;
    this.inodes = inodes;
  }

  public MetaSession session() {
    return session;
  }

  /** Takes a change, and sends nothing; false if the session is over or a barrier refuses it. */
  public boolean add(DirtyChange change) {
    return pipeline.addAhead(() -> change) != null;
  }

  /**
   * As {@link #add} for a change that makes an inode.
   *
   * @param make called with its id, briefly: under a lock
   * @return what it made; null if there is no id now, or no session any more
   */
  public <T extends DirtyChange> @Nullable T make(Function<InodeId, T> make) {
    return pipeline.<T>addAhead(
        () -> {
          OptionalLong inode = inodes.take();
          return inode.isEmpty() ? null : make.apply(new InodeId(inode.getAsLong()));
        });
  }

  /**
   * Holds back later changes until a file's content is queued.
   *
   * @return completes when the barrier is lifted; null if none can be raised now
   */
  public @Nullable CompletableFuture<Void> holdUntil(InodeId file, CompletableFuture<Void> queued) {
    if (!pipeline.raiseBarrier(file)) {
      return null;
    }
    return queued.thenRun(
        () -> {
          if (session.alive()) { // else the content is lost, and what follows must not be sent
            pipeline.liftBarrier(file);
            session.sendAll();
          }
        });
  }

  /**
   * Internal: whether a rename or new attributes of this file are held until its content is queued.
   */
  public boolean isFollowed(InodeId file) {
    return pipeline.isFollowed(file);
  }

  /** Whether it takes more: not while it holds much, or something older than that. */
  public boolean hasRoom(long ageNanosMax) {
    session.refillInodes(); // here, as who makes one holds a lock that answers need
    return pipeline.hasRoomAhead(ageNanosMax);
  }

  /** Sends all, and waits until it {@linkplain #hasRoom has room}. ETIMEDOUT. */
  public void awaitRoom(long ageNanosMax, Deadline deadline) {
    var _ = push();
    if (!pipeline.awaitRoomAhead(ageNanosMax, deadline)) {
      throw new FsException(Errno.ETIMEDOUT, "timed out waiting for earlier changes to commit");
    }
  }

  /** Whether something has waited for so long without being sent. */
  public boolean isDue(long ageNanos) {
    return pipeline.isDueAhead(ageNanos);
  }

  /** Internal: whether the servers have yet to commit changes that were pushed. */
  public boolean isInFlight() {
    return pipeline.isInFlightAhead();
  }

  /** How many changes are not committed; of a session that is over, how many never were. */
  public int count() {
    return pipeline.countAhead();
  }

  /** Sends all; ends, never exceptionally, when that is committed or lost. */
  public CompletableFuture<Void> push() {
    return push(null);
  }

  /** As {@link #push()}, but only up to the file's barrier: its upload may wait for this. */
  public CompletableFuture<Void> push(@Nullable InodeId file) {
    CompletableFuture<Void> over = pipeline.pushAhead(file);
    session.sendAll();
    return over;
  }
}
