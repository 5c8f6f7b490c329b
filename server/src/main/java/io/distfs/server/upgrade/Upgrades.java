package io.distfs.server.upgrade;

import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DurableFile;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.json.JsonFile;
import io.distfs.shared.message.LevelPlan;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.UpgradeRequest;
import io.distfs.shared.route.Call;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the cluster to the next level when somebody has asked for it, every server knows it, and
 * the time for going back is over. Thread-safe.
 *
 * <p>The plan is no part of the replicated state, since programs that are gone back to could not
 * read it there: the leader tells it with each answer to a report, and each server keeps it in a
 * file, so that it outlives both.
 */
public final class Upgrades {
  /** How long one can go back to the version before. */
  static final Duration TRIAL = Duration.ofDays(1);

  private static final Logger LOG = LoggerFactory.getLogger(Upgrades.class);

  private final RaftEngine raft;
  private final MetadataState state;
  private final ReportBoard board;
  private final SystemCommands commands;
  private final Supplier<Timestamp> clock;
  private final Supplier<ClusterMap> announced;
  private final LocalClients localClients;
  private final Path file;

  /** Held while the file is written, a few times in its life. */
  private final ReentrantLock keeping = Scheduler.current().newLock();

  private volatile @Nullable LevelPlan plan;

  /** What this works with. */
  public record Parts(
      RaftEngine raft,
      MetadataState state,
      ReportBoard board,
      SystemCommands commands,
      Supplier<Timestamp> clock,
      Supplier<ClusterMap> announced,
      LocalClients localClients) {}

  /**
   * Goes on with the plan in the file, if there is one.
   *
   * @throws FsException EINVAL if the file is damaged
   */
  public Upgrades(Parts parts, Path file) {
    this.raft = parts.raft();
    this.state = parts.state();
    this.board = parts.board();
    this.commands = parts.commands();
    this.clock = parts.clock();
    this.announced = parts.announced();
    this.localClients = parts.localClients();
    this.file = file;
    this.plan = Files.exists(file) ? JsonFile.read(file, LevelPlan.class) : null;
  }

  /** When the next level begins, or null. */
  public @Nullable LevelPlan plan() {
    LevelPlan known = plan;
    return known == null || known.level() <= state.level() ? null : known;
  }

  /** The leader has told its plan, or that there is none. */
  public void follow(@Nullable LevelPlan told) {
    if (!Objects.equals(told, plan)) {
      keep(told);
    }
  }

  private void keep(@Nullable LevelPlan next) {
    keeping.lock();
    try {
      if (next == null) {
        if (Files.deleteIfExists(file)) {
          DurableFile.forceName(file);
        }
      } else {
        JsonFile.write(file, next);
      }
      plan = next;
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "writing " + file + ": " + e, e);
    } finally {
      keeping.unlock();
    }
  }

  /**
   * {@code UPGRADE}: to the leader, over its admin socket. Where the servers know nothing newer the
   * answer is the level there is. EBUSY names the local clients for which the plan waits.
   */
  public void upgrade(UpgradeRequest request, Call<LevelPlan> call) {
    if (!raft.isLeader()) {
      call.redirect(raft.leader());
      return;
    }
    Readiness ready = Readiness.of(announced.get(), board.members());
    if (!ready.silent().isEmpty()) {
      String cause =
          board.isComplete(announced.get())
              ? "not all servers respond: "
              : "the leader is new; try again when it has heard from ";
      throw new FsException(Errno.EAGAIN, cause + String.join(", ", ready.silent()));
    }
    if (ready.level() <= state.level()) {
      LevelPlan there = new LevelPlan(state.level(), 0);
      call.reply(there);
      return;
    }
    long seconds =
        clock.get().seconds() + (request == UpgradeRequest.AFTER_TRIAL ? TRIAL.toSeconds() : 0);
    LevelPlan next = new LevelPlan(ready.level(), seconds);
    LevelPlan known = plan();
    if (known != null && known.level() == next.level() && known.beginsSeconds() < seconds) {
      next = known; // asked for again: the day does not begin anew
    }
    follow(next);
    LocalClients.Unproven unproven =
        request == UpgradeRequest.FORCED
            ? LocalClients.Unproven.NONE
            : localClients.lockedOutBy(next.level(), announced.get());
    if (!unproven.names().isEmpty()) {
      throw new FsException(
          Errno.EBUSY,
          ("feature level %d is planned, but waits for local clients that are older than 0.5.0, cannot read"
                  + " their server's local-secret, or do not respond: %s. Upgrade, stop or evict them;"
                  + " 'distfs upgrade --force' locks them out")
              .formatted(next.level(), String.join(", ", unproven.names())));
    }
    enableIfDue(_ -> unproven);
    call.reply(next);
  }

  /** One look at the plan, about once a second on the leader. */
  public void tick() {
    enableIfDue(level -> localClients.lockedOutBy(level, announced.get()));
  }

  private void enableIfDue(IntFunction<LocalClients.Unproven> lockedOut) {
    LevelPlan due = plan();
    if (due == null || clock.get().seconds() < due.beginsSeconds()) {
      return;
    }
    Readiness ready = Readiness.of(announced.get(), board.members());
    if (ready.allows(due.level())) {
      if (!lockedOut.apply(due.level()).equals(LocalClients.Unproven.NONE)) {
        return;
      }
      LOG.info("all servers support feature level {}; enabling it", due.level());
      var _ =
          commands
              .propose(new Mutation.RaiseLevel(due.level()))
              .whenComplete(
                  (outcome, error) -> {
                    if (error != null) {
                      LOG.info(
                          "feature level {} is not yet enabled: {}", due.level(), error.toString());
                    }
                  });
    } else if (ready.silent().isEmpty()) {
      LOG.warn(
          "feature level {} was cancelled, because not all servers support it ({}):"
              + " upgrade them, and run 'distfs upgrade' again",
          due.level(),
          String.join(", ", ready.oldest()));
      keep(null);
    }
  }
}
