package io.distfs.server.metadata;

import io.distfs.server.raft.RaftEngine;
import io.distfs.server.store.BackgroundReads;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.StateSum;
import io.distfs.shared.message.VerifyQuestion;
import io.distfs.shared.message.VerifyReport;
import io.distfs.shared.route.Call;
import io.distfs.shared.transport.MonitoringRpcs;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the whole metadata structure on this server, off the way of everything else: as it is now,
 * or as of a marked entry, so that the states of all servers can be compared while files change.
 * Thread-safe.
 */
public final class VerifyService {
  /** Checks waiting for their turn; beyond it EAGAIN. */
  public static final int QUEUED_MAX = 4;

  /** How often the leader has all states compared unasked. */
  static final Duration PERIOD = Duration.ofDays(1);

  private static final Logger LOG = LoggerFactory.getLogger(VerifyService.class);

  private final MetadataState state;
  private final RaftEngine raft;
  private final Supplier<Timestamp> clock;
  private final Executor pool;

  /** Checks of the state as it is now run on the pool, which may reject. */
  public VerifyService(MetadataContext context, Executor pool) {
    this.state = context.state();
    this.raft = context.raft();
    this.clock = context.clock();
    this.pool = pool;
  }

  /** Staggers the daily verification by this server's position in the cluster map. */
  public void takeTurnsAs(ServerId self) {
    state.checks().setTurn(() -> turn(state.clusterMap(), self));
  }

  /** The servers' daily verifications begin at even distances, within half of the period. */
  static Duration turn(ClusterMap map, ServerId self) {
    long before = map.servers().stream().filter(each -> each.id().value() < self.value()).count();
    return PERIOD.multipliedBy(before).dividedBy(2L * map.servers().size());
  }

  /** What the checks have read. */
  public BackgroundReads reads() {
    return state.checks().reads();
  }

  /** {@code VERIFY}: any server answers for itself; only the leader marks an entry. */
  public void verify(VerifyQuestion question, Call<VerifyReport> call) {
    switch (question) {
      case VerifyQuestion.Now _ -> {
        try {
          call.continueOn(pool, () -> call.reply(state.checks().verifyNow()));
        } catch (RejectedExecutionException e) {
          call.fail(Errno.EAGAIN, QUEUED_MAX + " checks are waiting already; try again");
        }
      }
      case VerifyQuestion.Mark _ ->
          new Call<>(MonitoringRpcs.VERIFY_MARK, call.request(), call.responder())
              .replyLater(mark().thenApply(this::hurried));
      case VerifyQuestion.At at -> call.replyLater(state.checks().at(at.index()));
    }
  }

  /** Marks an entry, as of which every server checks its state; another command's will do. */
  private CompletableFuture<Long> mark() {
    long awaited = state.checks().awaited();
    if (awaited > 0 && raft.isLeader()) {
      return CompletableFuture.completedFuture(awaited);
    }
    return raft.propose(BatchCodec.encode(new Batch(clock.get(), List.of())))
        .thenApply(result -> ((Marked) result).index());
  }

  /** At once, so that concurrent commands share the mark. */
  private long hurried(long index) {
    var _ = state.checks().at(index);
    return index;
  }

  /** On the leader: marks an entry if the last mark is a day old. */
  public void markDaily() {
    if (state.checks().sinceMark().compareTo(PERIOD) >= 0) {
      var _ =
          mark()
              .whenComplete(
                  (index, error) -> {
                    if (error != null) {
                      LOG.info("metadata comparison skipped: {}", error.toString());
                    }
                  });
    }
  }

  /** What this server came to at the last mark, or null. */
  public @Nullable StateSum lastSum() {
    return state.checks().last();
  }

  /**
   * Compares with what a majority of the servers came to.
   *
   * @throws FsException ESTALE if this server's state is another: it must stop
   */
  public void requireAgreement(@Nullable StateSum majority) {
    if (majority != null && state.checks().contradicts(majority)) {
      throw new FsException(
          Errno.ESTALE,
          "this server's metadata differs from that of the others as of log entry "
              + majority.index()
              + ": replace this server (docs/operations/recovery.md)");
    }
  }
}
