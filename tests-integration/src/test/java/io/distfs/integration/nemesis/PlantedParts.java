package io.distfs.integration.nemesis;

import io.distfs.server.assembly.ServerParts;
import io.distfs.server.metadata.RewrittenLog;
import io.distfs.server.raft.RaftEngine;
import io.distfs.server.raft.RaftSettings;
import io.distfs.server.raft.ReplicatedState;
import io.distfs.server.repair.CopyClient;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Parts of servers with a fault each. */
final class PlantedParts {
  private PlantedParts() {}

  /** The log is written, and not forced. */
  static final class Unforced implements ServerParts {
    @Override
    public RaftSettings raft(RaftSettings usual) {
      return new RaftSettings(
          usual.self(),
          usual.map(),
          usual.folder(),
          usual.electionTimeout(),
          usual.snapshotEntries(),
          usual.snapshotBytes(),
          usual.snapshotPeriod(),
          false);
    }
  }

  /** Whoever is asked answers from what it knows, without asking whether it still leads. */
  static final class NoBarrier implements ServerParts {
    /** Nor does it hear that it leads no more: without a table of leases it would not answer. */
    @Override
    public ReplicatedState state(ReplicatedState usual) {
      return new RewrittenLog(usual, command -> command) {
        @Override
        public void leadershipEnded() {}
      };
    }

    @Override
    public RaftEngine engine(RaftEngine usual) {
      return new Forwarding(usual) {
        private volatile boolean hasLed;

        @Override
        public CompletableFuture<Void> readBarrier() {
          return CompletableFuture.completedFuture(null);
        }

        // Else the check of a session's key would send its client to the new leader.
        @Override
        public boolean isLeader() {
          if (usual.isLeader()) {
            hasLed = true;
          }
          return hasLed;
        }
      };
    }
  }

  /**
   * A name that is changed by a command that came already is changed again. Answers take longer
   * than usual, so that more get lost.
   */
  static final class NoOutcomes implements ServerParts {
    private static final long ANSWER_NANOS = 20_000_000;

    private final Map<SessionId, Long> newest = new HashMap<>();

    @Override
    public ReplicatedState state(ReplicatedState usual) {
      return new RewrittenLog(usual, this::again);
    }

    private Command again(Command command) {
      long before = newest.getOrDefault(command.session(), 0L);
      newest.put(command.session(), Math.max(before, command.sequence()));
      // A mount wraps even a single change.
      Mutation change =
          command.mutation() instanceof Mutation.Together together && together.parts().size() == 1
              ? together.parts().getFirst().mutation()
              : command.mutation();
      boolean changesName = change instanceof Mutation.Rename || change instanceof Mutation.Unlink;
      if (!changesName) {
        return command;
      }
      Scheduler.current().parkNanos(ANSWER_NANOS);
      return command.sequence() <= before ? Command.system(change) : command;
    }
  }

  /** One server has another rule, as if it had been upgraded. */
  static final class NewRule implements ServerParts {
    private static final ServerId UPGRADED = new ServerId(2);

    private boolean upgraded;

    @Override
    public RaftSettings raft(RaftSettings usual) {
      upgraded = usual.self().equals(UPGRADED);
      return usual;
    }

    @Override
    public ReplicatedState state(ReplicatedState usual) {
      return upgraded ? new RewrittenLog(usual, NewRule::changed) : usual;
    }

    /** A write no longer moves the time of the last change. */
    private static Command changed(Command command) {
      if (command.mutation() instanceof Mutation.WriteData write) {
        Mutation other =
            new Mutation.WriteData(
                write.inode(), write.segments(), write.blocks(), new Timestamp(0, 0));
        return new Command(command.session(), command.sequence(), command.lowestOpen(), other);
      }
      return command;
    }
  }

  /** Moves and trims drop a replica without waiting for the others to be copied or verified. */
  static final class DropFirst implements ServerParts {
    @Override
    public CopyClient copies(CopyClient usual) {
      return (_, _) -> CompletableFuture.allOf();
    }
  }

  /** How far the logs went is never noted. */
  static final class NoLogNotes implements ServerParts {
    @Override
    public Duration logNotes(Duration usual) {
      return Duration.ofDays(1);
    }
  }

  /** No fault at all: what is noted each ten minutes else is noted while a round lasts. */
  static final class SoonNoted implements ServerParts {
    private static final Duration SOON = Duration.ofMillis(300);

    @Override
    public Duration logNotes(Duration usual) {
      return SOON;
    }
  }

  /** An engine over another. */
  private abstract static class Forwarding implements RaftEngine {
    private final RaftEngine inner;

    private Forwarding(RaftEngine inner) {
      this.inner = inner;
    }

    @Override
    public CompletableFuture<Object> propose(ByteBuffer entry) {
      return inner.propose(entry);
    }

    @Override
    public boolean isLeader() {
      return inner.isLeader();
    }

    @Override
    public @Nullable ServerId leader() {
      return inner.leader();
    }

    @Override
    public long term() {
      return inner.term();
    }

    @Override
    public CompletableFuture<Void> snapshot() {
      return inner.snapshot();
    }

    @Override
    public void transferLeadership(ServerId to) {
      inner.transferLeadership(to);
    }

    @Override
    public void close() {
      inner.close();
    }
  }
}
