package io.distfs.client.call;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.message.AwaitLease;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.LeasedOutcome;
import io.distfs.shared.message.LeasedQuery;
import io.distfs.shared.message.LeasesEvicted;
import io.distfs.shared.message.Recalled;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * What a client with leases says to the leader; threads, ends and failures as of {@link
 * ServerCalls}.
 */
public interface LeaseCalls {
  /** A question to the namespace, whose answer may be believed for longer. */
  CompletableFuture<LeasedQuery.Reply> query(HostPort to, LeasedQuery message, Duration deadline);

  /** A command for the replicated log, which may meet leases of others. */
  CompletableFuture<LeasedOutcome> mutateLeased(HostPort to, Command command, Duration deadline);

  /** A sign of life of a session with leases. */
  CompletableFuture<LeasedKeepAlive.Reply> keepAlive(
      HostPort to, LeasedKeepAlive message, Duration deadline);

  /** Waits for leases to give back; the answer comes late. */
  CompletableFuture<AwaitRecall.Reply> awaitRecall(
      HostPort to, AwaitRecall message, Duration deadline);

  /** Gives leases back. Over when it is sent: a leader that has not heard it asks again. */
  CompletableFuture<Void> giveBack(HostPort to, Recalled message, Duration deadline);

  /** Asks for the recall of leases that are no longer used. */
  CompletableFuture<Void> reportEvicted(HostPort to, LeasesEvicted message, Duration deadline);

  /** Asks for the recall of others' read leases, and waits briefly for their release. */
  CompletableFuture<Void> recallReaders(HostPort to, AwaitLease message, Duration deadline);

  /** Waits until others have given leases back; the answer comes late. */
  CompletableFuture<Void> awaitLease(HostPort to, AwaitLease message, Duration deadline);
}
