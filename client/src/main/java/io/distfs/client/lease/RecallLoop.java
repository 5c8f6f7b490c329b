package io.distfs.client.lease;

import io.distfs.client.call.Waiting;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.LeasesEvicted;
import io.distfs.shared.message.Recalled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hears which leases the leader wants back, and gives them back. Thread-safe; does not block. */
final class RecallLoop {
  private static final Logger LOG = LoggerFactory.getLogger(RecallLoop.class);

  /** More than the leader holds such an answer back. */
  private static final Duration AWAIT_LIMIT = Duration.ofMillis(AwaitRecall.MILLIS_MAX + 2000);

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);

  /** So one is at the leader while another is being carried out. */
  private static final int WAITS = 2;

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final LeaseKeeper.Parts parts;
  private final Turns turns;
  private final EvictionReporter evictions;

  /** Numbers of those that are being carried out: the leader repeats what takes long. */
  private final Set<Long> begun = ConcurrentHashMap.newKeySet();

  private volatile @Nullable Line line;
  private volatile boolean paused;
  private volatile BiConsumer<SessionId, AwaitRecall.Recall> delegations = (_, _) -> {};

  /** Questions for recalls to one leader: those that hang at an earlier one do not count. */
  private record Line(HostPort leader, SessionId session, AtomicInteger waits) {}

  /** A recall that has been carried out, and the response to it. */
  private record Released(AwaitRecall.Recall recall, Recalled.Done done) {
    Recalled.Done after(int millis) {
      return new Recalled.Done(
          done.number(), Math.max(0, done.namedMillis() - millis), done.keepsContent());
    }
  }

  RecallLoop(LeaseKeeper.Parts parts) {
    this.parts = parts;
    this.turns = new Turns(parts.writes(), parts.clock(), parts.ahead()::coversAll);
    this.evictions =
        new EvictionReporter(parts.held(), parts.writes(), parts.frontEnd()::isOpen, parts.clock());
  }

  void onDelegationRecall(BiConsumer<SessionId, AwaitRecall.Recall> listener) {
    delegations = listener;
  }

  /** Asks this leader, unless that is being done. Called by one thread at a time. */
  void listen(HostPort leader, SessionId session) {
    Line now = line;
    if (now == null || !now.leader.equals(leader) || !now.session.equals(session)) {
      now = new Line(leader, session, new AtomicInteger());
      line = now;
    }
    for (int missing = WAITS - now.waits.getAndSet(WAITS); missing > 0; missing--) {
      await(now);
    }
    if (begun.size() < AwaitRecall.RECALLS_MAX / 2) { // otherwise the last batch is not done
      evictions.report(
          inodes ->
              parts
                  .calls()
                  .reportEvicted(leader, new LeasesEvicted(session, inodes), ANSWER_LIMIT));
    }
  }

  /** While paused it ignores recalls, which the leader repeats. */
  void setPaused(boolean isPaused) {
    paused = isPaused;
  }

  boolean isPaused() {
    return paused;
  }

  private void await(Line on) {
    var _ =
        parts
            .calls()
            .awaitRecall(
                on.leader,
                new AwaitRecall(on.session),
                parts.metadata().timeout(on.leader, AWAIT_LIMIT))
            .whenComplete(
                (reply, thrown) -> {
                  if (thrown != null) {
                    on.waits.decrementAndGet(); // the next tick asks again, whoever leads then
                    parts.metadata().failed(on.leader, Waiting.failure(thrown));
                    return;
                  }
                  if (paused) {
                    on.waits.decrementAndGet();
                    return;
                  }
                  if (on.equals(line)) {
                    await(on);
                  }
                  heard(on, reply.recalls());
                });
  }

  private void heard(Line on, List<AwaitRecall.Recall> all) {
    List<AwaitRecall.Recall> recalls = new ArrayList<>();
    for (AwaitRecall.Recall one : all) {
      if (one.kind() == AwaitRecall.Kind.RETURN_DELEGATION
          || one.kind() == AwaitRecall.Kind.SURRENDER_DELEGATION) {
        delegations.accept(on.session, one);
        continue;
      }
      if (!begun.add(one.number())) {
        continue;
      }
      if (one.inode().equals(AwaitRecall.FLUSH)) { // apart: it may wait for the other recalls
        parts.background().execute(() -> giveBack(on, List.of(one), parts.ahead()::commitAll));
      } else {
        recalls.add(one);
      }
    }
    List<AwaitRecall.Recall> inTurn = recalls.stream().filter(turns::isOwn).toList();
    if (inTurn.isEmpty()) {
      begin(on, recalls);
      return;
    }
    parts
        .background()
        .execute(
            () -> {
              inTurn.forEach(turns::awaitEnd);
              begin(on, recalls);
            });
  }

  /** What needs no commit does not wait for one: that may wait for the very mount that asks. */
  private void begin(Line on, List<AwaitRecall.Recall> recalls) {
    List<WriteLeases.Held> stopped =
        parts.writes().stop(recalls.stream().map(AwaitRecall.Recall::inode).toList());
    Set<InodeId> written = stopped.stream().map(lease -> lease.inode).collect(Collectors.toSet());
    recalls.stream()
        .collect(Collectors.groupingBy(one -> written.contains(one.inode())))
        .forEach(
            (isWritten, those) ->
                parts
                    .background()
                    .execute(
                        () -> giveBack(on, those, () -> commit(isWritten ? stopped : List.of()))));
  }

  /** In this order: what is dirty, the client's caches, those of its front end, the answer. */
  private void giveBack(Line on, List<AwaitRecall.Recall> recalls, Runnable commit) {
    try {
      commit.run();
      Map<Boolean, List<Released>> byWait =
          recalls.stream()
              .map(one -> new Released(one, forget(one)))
              .collect(Collectors.partitioningBy(this::delaysRemoval));
      answer(on, byWait.getOrDefault(false, List.of()).stream().map(Released::done).toList());
      answer(on, forgetEntries(byWait.getOrDefault(true, List.of())));
    } catch (FsException e) {
      LOG.debug("leases not given back, the leader will ask again: {}", e.getMessage());
    } finally {
      recalls.forEach(one -> begun.remove(one.number()));
    }
  }

  /** A leader of 0.4.0 gives no reasons, so any of its recalls may be for a removal. */
  private boolean delaysRemoval(Released released) {
    return released.done.namedMillis() > 0
        && (released.recall.losesName()
            || !parts.writes().hasHint(LeasedKeepAlive.Hint.SAFE_DEFAULTS));
  }

  /** All in one call, so that the front end can bound its wait for the whole batch. */
  private List<Recalled.Done> forgetEntries(List<Released> all) {
    if (all.isEmpty()) {
      return List.of();
    }
    long begun = parts.clock().nanos();
    Set<InodeId> expired =
        parts.frontEnd().forgetEntries(all.stream().map(one -> one.recall.inode()).toList());
    int waitedMillis = (int) ((parts.clock().nanos() - begun) / NANOS_PER_MILLI);
    return all.stream()
        .map(
            one ->
                one.after(expired.contains(one.recall.inode()) ? Integer.MAX_VALUE : waitedMillis))
        .toList();
  }

  private void answer(Line on, List<Recalled.Done> done) {
    if (done.isEmpty()) {
      return;
    }
    var _ =
        parts
            .calls()
            .giveBack(on.leader, new Recalled(on.session, done), ANSWER_LIMIT)
            .whenComplete(
                (_, thrown) -> {
                  if (thrown != null) {
                    parts.metadata().failed(on.leader, Waiting.failure(thrown));
                  }
                });
  }

  /** Commits what was changed under stopped leases, and gives them up. ETIMEDOUT. */
  void commit(List<WriteLeases.Held> stopped) {
    List<InodeId> inodes = stopped.stream().map(lease -> lease.inode).toList();
    parts.ahead().emptyBuffers(inodes);
    parts.writes().close(stopped);
    parts.ahead().commit(inodes);
    parts.writes().giveUp(stopped);
  }

  private Recalled.Done forget(AwaitRecall.Recall recall) {
    if (recall.kind() == AwaitRecall.Kind.SHARE) {
      return new Recalled.Done(recall.number(), 0);
    }
    parts.frontEnd().awaitUsers(recall.inode());
    parts.held().drop(recall.inode());
    OptionalLong kept =
        recall.kind() == AwaitRecall.Kind.DROP_ATTRIBUTES
            ? parts.frontEnd().forgetAttributes(recall.inode())
            : OptionalLong.empty();
    long namedNanos = kept.orElseGet(() -> parts.frontEnd().forget(recall.inode()));
    return new Recalled.Done(
        recall.number(), (int) Math.ceilDiv(namedNanos, NANOS_PER_MILLI), kept.isPresent());
  }
}
