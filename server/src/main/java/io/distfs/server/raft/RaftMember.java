package io.distfs.server.raft;

import io.distfs.server.damage.MetadataDamage;
import io.distfs.shared.metrics.Timer;
import io.distfs.shared.transport.RequestHandler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** All that a server needs of its member of the consensus group. Thread-safe. */
public interface RaftMember extends RaftEngine, Voters {
  /** Up to which entry there was a log when this member started. */
  long logEndAtStart();

  /** The log is fsynced at least up to this entry; 0 until this member has written to it. */
  long durableIndex();

  /** The last entry that this server knows to be committed. */
  long committedIndex();

  /** Index of the newest entry in this server's log. */
  long logEnd();

  /** Reads the committed log from the disk, and returns the first damage in it, or null. */
  @Nullable MetadataDamage verifyLog(BooleanSupplier isCancelled);

  /** Takes the Raft messages of the other servers. */
  RequestHandler requests();

  /**
   * Completes when this server, leader or not, has applied all that was committed before the call.
   * Fails within two seconds if no leader confirms how much that is.
   */
  CompletableFuture<Void> catchUp();

  /** Whether this server leads, or has applied nearly all that its leader has committed. */
  boolean isCaughtUp();

  /** From proposal to application, of the entries that this server has led. */
  Timer commits();

  /** The durations of appends to the log, fsync included. */
  Timer logWrites();

  /** This server's snapshots, as others copy them. */
  MemberSnapshots snapshots();

  /**
   * Has a snapshot taken, if anything was applied since the last one, and does not wait for it.
   *
   * <p>Asked for on the apply thread, and never by it: the request goes into the ring that this
   * thread empties, and where that is full it would wait for itself.
   */
  void snapshotInBackground();

  /**
   * Gives up leadership by sending nothing for a while. A transfer would wait for a follower to
   * catch up, which is just what fails; and with the longest log this server would win again.
   */
  void stepDown();

  /**
   * Hands leadership to the member that lags least, so that nobody has to notice first that this
   * one is gone, and waits until another leads. Does nothing where this one does not lead, or is
   * alone.
   *
   * @param max how long to wait; this one may then still lead
   */
  void handOver(Duration max);
}
