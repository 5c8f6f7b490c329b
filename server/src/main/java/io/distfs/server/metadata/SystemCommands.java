package io.distfs.server.metadata;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.wire.CommandCodec;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Puts the cluster's own commands into the log, where this server leads. Thread-safe. */
public final class SystemCommands {
  private final Batcher batcher;

  /** Into the same entries as the service's clients. */
  public SystemCommands(MetadataService service) {
    this(service.batcher());
  }

  SystemCommands(Batcher batcher) {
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
    CompletableFuture<Outcome> decision = new CompletableFuture<>();
    batcher.submit(
        CommandCodec.encode(Command.system(mutation)),
        new Waiter() {
          @Override
          public void decided(Outcome outcome) {
            decision.complete(outcome);
          }

          @Override
          public void refused(Errno errno, String message) {
            decision.completeExceptionally(new FsException(errno, message));
          }

          @Override
          public void redirected(@Nullable ServerId leader) {
            decision.completeExceptionally(new NotLeaderException(leader));
          }
        });
    return decision;
  }
}
