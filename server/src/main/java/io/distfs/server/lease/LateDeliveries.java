package io.distfs.server.lease;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.LateDeliveryTable;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.metadata.MetadataContext;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Mutation.LateDelivery.Step;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets sessions read beside a stale writer, and lets that writer resume once they have released
 * their leases and committed their own changes. The state machine decides on conflicts. A step that
 * fails is repeated in a later round. Thread-safe; never blocks.
 */
public final class LateDeliveries {
  private static final Logger LOG = LoggerFactory.getLogger(LateDeliveries.class);

  /** Rounds follow every keep-alive, which is too often to read the state. */
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** A reader that takes longer to flush is still writing, and will conflict anyway. */
  private static final Duration READER_FLUSH_MAX = Duration.ofSeconds(1);

  private final MetadataState state;
  private final LongSupplier nanoClock;
  private final SessionStatus sessions;
  private final LeaseManager manager;
  private final Leases leases;
  private final SystemCommands commands;

  /** Writers with a step in flight. */
  private final Set<SessionId> busy = ConcurrentHashMap.newKeySet();

  private final Map<SessionId, Flush> flushes = new ConcurrentHashMap<>();

  private final AtomicBoolean mayHaveWork = new AtomicBoolean();
  private volatile long advancedNanos;

  /** The flush of a fenced writer's readers, or of the writer itself once it has resumed. */
  private record Flush(boolean isOfReaders, CompletableFuture<Set<SessionId>> unflushed) {
    boolean hasFailed() {
      return unflushed.isCompletedExceptionally() || !unflushed.getNow(Set.of()).isEmpty();
    }
  }

  public LateDeliveries(
      MetadataContext context,
      SessionStatus sessions,
      LeaseManager manager,
      SystemCommands commands) {
    this.state = context.state();
    this.nanoClock = context.nanoClock();
    this.sessions = sessions;
    this.manager = manager;
    this.leases = manager.leases();
    this.commands = commands;
    this.advancedNanos = nanoClock.getAsLong();
  }

  /** This server has become the leader. */
  public void restart() {
    flushes.clear();
    mayHaveWork.set(true);
  }

  /** A stale session has sent a keep-alive. Returns whether it has to wait for its readers. */
  public boolean beginReturn(SessionId writer) {
    // Under the table's lock, so that the resumption which ends this return is not already past.
    return leases.test(
        term -> {
          try (MetaStore.Snapshot rows = state.snapshot()) {
            if (!isFenced(rows, writer)) {
              return false;
            }
          }
          term.table.staleReaders.returned(writer);
          return true;
        });
  }

  private static boolean isFenced(MetaStore.Snapshot rows, SessionId session) {
    return LateDeliveryTable.isFenced(rows, new StateFacts(rows).sessionState(session));
  }

  /** Keeps the lease table in step with the log. */
  public void applied(List<Command> applied, List<Outcome> outcomes) {
    for (int i = 0; i < applied.size(); i++) {
      Command command = applied.get(i);
      if (outcomes.get(i).errno() == Errno.OK) {
        switch (command.mutation()) {
          case Mutation.LateDelivery late -> applied(late);
          case Mutation.ResumeSession _ -> daemonReplaced(command.session());
          default -> {}
        }
      }
    }
  }

  private void applied(Mutation.LateDelivery late) {
    switch (late.step()) {
      case ENABLE -> update(readers -> readers.enable(late.session()));
      case READ -> {
        update(readers -> readers.admit(late.session(), late.readers()));
        mayHaveWork.set(true);
      }
      case RESUME -> update(readers -> readers.resumed(late.session()));
      case CONFLICT, FINISH -> {}
    }
  }

  private void daemonReplaced(SessionId session) {
    try (MetaStore.Snapshot rows = state.snapshot()) {
      // Otherwise the command was a late repetition.
      if (!LateDeliveryTable.isEnabled(rows, session)) {
        update(readers -> readers.disable(session));
      }
    }
  }

  private void update(Consumer<StaleReaders> change) {
    leases.run(term -> change.accept(term.table.staleReaders));
  }

  /** Follows each round of the {@link LeaseManager}, on one thread at a time. */
  public void run() {
    Map<SessionId, Set<SessionId>> waiting =
        leases.with(term -> term.table.staleReaders.takeWaiting());
    if (waiting == null) {
      return;
    }
    waiting.forEach(this::recordReaders);
    long now = nanoClock.getAsLong();
    if (now - advancedNanos >= PERIOD_NANOS && mayHaveWork.getAndSet(false)) {
      advancedNanos = now;
      advanceAll();
    }
  }

  /** The readers flush first: what they changed before the read cannot depend on it. */
  private void recordReaders(SessionId writer, Set<SessionId> waiting) {
    if (sessions.isStale(writer) && busy.add(writer)) {
      List<SessionId> readers = waiting.stream().limit(Mutation.LateDelivery.READERS_MAX).toList();
      LOG.info("sessions {} read without the unsent changes of stale session {}", readers, writer);
      var _ =
          Scheduler.current()
              .completeOnTimeout(manager.flush(waiting::contains), Set.of(), READER_FLUSH_MAX)
              .whenComplete(
                  (_, _) -> propose(new Mutation.LateDelivery(Step.READ, writer, readers)));
    }
  }

  private void advanceAll() {
    Set<SessionId> skipped = new HashSet<>(busy); // first: the snapshot may predate their steps
    boolean isDone = false;
    try (MetaStore.Snapshot rows = state.snapshot()) {
      Set<SessionId> writers = LateDeliveryTable.missed(rows);
      flushes.keySet().retainAll(writers);
      isDone = writers.isEmpty();
      skipped.addAll(sessions.revoked());
      writers.stream()
          .filter(writer -> !skipped.contains(writer))
          .forEach(writer -> advance(rows, writer));
    } finally {
      if (!isDone) {
        mayHaveWork.set(true);
      }
    }
  }

  private void advance(MetaStore.Snapshot rows, SessionId writer) {
    if (!isFenced(rows, writer)) {
      if (hasFlushed(rows, writer)) {
        begin(Step.FINISH, writer);
      }
    } else if (LateDeliveryTable.hasConflict(rows, writer)) {
      LOG.info(
          "ending stale session {}: another client has missed its unsent changes, and has changed or locked files since",
          writer);
      sessions.abandoned(writer);
    } else if (leases.test(term -> term.table.staleReaders.hasReturned(writer))) {
      advanceReturn(rows, writer);
    }
  }

  private void advanceReturn(MetaStore.Snapshot rows, SessionId writer) {
    boolean haveFlushed = hasFlushed(rows, writer);
    boolean mayResume =
        leases.test(
            term -> {
              boolean isReady =
                  term.table.staleReaders.hasReturned(writer)
                      && term.table.recallStaleReaders(writer, nanoClock.getAsLong())
                      && haveFlushed;
              if (isReady) {
                term.table.staleReaders.close(writer);
              }
              return isReady;
            });
    if (mayResume) {
      begin(Step.RESUME, writer);
    } else if (leases.test(term -> !term.contention.contended(writer::equals).isEmpty())) {
      // A reader's flush or release may be waiting for this very change.
      begin(Step.CONFLICT, writer);
    }
  }

  /** Brings the changes that readers have written behind into the log, where they conflict. */
  private CompletableFuture<Set<SessionId>> flushReaders(
      MetaStore.Snapshot rows, SessionId writer) {
    Set<SessionId> readers = LateDeliveryTable.readersOf(rows, writer);
    Set<SessionId> stale = new StateFacts(rows).staleSessions().keySet();
    return manager.flush(
        session ->
            !stale.contains(session)
                && (readers.contains(session) || readers.contains(SessionId.SYSTEM)));
  }

  /**
   * Starts the flush anew if it has failed. Flushes complete in rounds, so not during this call.
   */
  private boolean hasFlushed(MetaStore.Snapshot rows, SessionId writer) {
    boolean isOfReaders = isFenced(rows, writer);
    Flush flush = flushes.get(writer);
    if (flush == null || flush.isOfReaders != isOfReaders || flush.hasFailed()) {
      flushes.put(
          writer,
          new Flush(
              isOfReaders,
              isOfReaders ? flushReaders(rows, writer) : manager.flush(writer::equals)));
      return false;
    }
    return flush.unflushed.isDone();
  }

  private void begin(Step step, SessionId writer) {
    busy.add(writer);
    flushes.remove(writer);
    propose(new Mutation.LateDelivery(step, writer));
  }

  private void propose(Mutation.LateDelivery late) {
    var _ =
        commands
            .propose(late)
            .whenComplete(
                (outcome, failure) -> {
                  busy.remove(late.session());
                  if (failure != null) {
                    LOG.debug("{} not committed, will retry: {}", late, failure.getMessage());
                  } else if (outcome.errno() == Errno.OK) {
                    manager.requestRound();
                  }
                });
  }
}
