package io.distfs.server.metadata;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.wire.OutcomeCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Puts the cluster's own commands into the log, where this server leads. Thread-safe. */
public final class SystemCommands {
  private final Batcher batcher;
  private final Gate gate;

  /** The leader's leases, as far as these commands depend on them. */
  public interface Gate {
    /** See {@link SystemCommands#proposeGated}. */
    void enter(Mutation mutation, Responder responder);

    /** Whether another session has a write lease on one of these inodes, and is late. */
    boolean hasLateWriter(SessionId by, List<InodeId> inodes);

    /** See {@link SystemCommands#flushMounts}. */
    CompletableFuture<List<AwaitedMount>> flushMounts();
  }

  /** Into the same entries as the commands of clients. */
  public SystemCommands(Batcher batcher, Gate gate) {
    this.gate = gate;
    this.batcher = batcher;
  }

  /**
   * Proposes a command that belongs to no session.
   *
   * @return what the state machine decided, told on the thread that applies the log; or
   *     exceptionally {@link NotLeaderException}, or FsException, with EAGAIN where its fate is not
   *     known
   */
  public CompletableFuture<Outcome> propose(Mutation mutation) {
    return batcher.submitSystem(mutation);
  }

  /**
   * As {@link #propose}, after recalling the leases on the command's footprint. Such commands wait
   * in one queue. One fails with EBUSY, without effect, if an unresponsive mount has a write lease
   * there or the recall takes too long. A snapshot passes a stale mount, unless that may have
   * removed its directory.
   */
  public CompletableFuture<Outcome> proposeGated(Mutation mutation) {
    CompletableFuture<Outcome> decision = new CompletableFuture<>();
    gate.enter(mutation, new Decision(decision));
    return decision;
  }

  /** Whether {@link #proposeGated} of a change to these would fail for an unresponsive mount. */
  public boolean isBlocked(List<InodeId> inodes) {
    return gate.hasLateWriter(SessionId.SYSTEM, inodes);
  }

  /**
   * Has every mount commit what it has acknowledged so far, waiting up to 10 s for them.
   *
   * @return the mounts that have not, stale ones included; or exceptionally as {@link #propose}.
   *     Dependent actions must not block
   */
  public CompletableFuture<List<AwaitedMount>> flushMounts() {
    return gate.flushMounts();
  }

  private record Decision(CompletableFuture<Outcome> outcome) implements Responder {
    @Override
    public void reply(ByteBuffer header, Payload payload) {
      payload.close();
      outcome.complete(OutcomeCodec.decode(header));
    }

    @Override
    public void fail(Errno errno, String message) {
      outcome.completeExceptionally(new FsException(errno, message));
    }

    @Override
    public void redirect(@Nullable ServerId leader) {
      outcome.completeExceptionally(new NotLeaderException(leader));
    }
  }
}
