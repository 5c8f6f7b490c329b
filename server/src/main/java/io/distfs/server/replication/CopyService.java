package io.distfs.server.replication;

import io.distfs.shared.message.BlockCopy;
import io.distfs.shared.route.Call;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.wire.Empty;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/** Makes the copies of blocks that the leader orders from this server. Thread-safe. */
public final class CopyService {

  private final Reclaimer reclaimer;
  private final ReplicaKeeper keeper;
  private final Executor pool;
  private final LongAdder bytes = new LongAdder();
  private final LongSupplier sinceClientNanos;
  private final DoubleSupplier busyShare;

  /**
   * A service over these parts, which stay the caller's.
   *
   * @param pool a bounded one of platform threads, which rest between copies
   * @param sinceClientNanos how long ago a client last asked for blocks
   * @param busyShare the share of the pool that may copy at once while clients are served
   */
  public CopyService(
      Reclaimer reclaimer,
      ReplicaKeeper keeper,
      Executor pool,
      LongSupplier sinceClientNanos,
      DoubleSupplier busyShare) {

    this.reclaimer = reclaimer;
    this.keeper = keeper;
    this.pool = pool;
    this.busyShare = busyShare;
    this.sinceClientNanos = sinceClientNanos;
  }

  /** {@code BLOCK_COPY}: see {@link BlockCopy}. */
  public void copy(BlockCopy order, Call<Empty> call) {
    pool.execute(() -> answer(order, call));
    call.responder().reportProgressWhile(keeper::isReceiving);
  }

  /** Bytes of the replicas that this server has copied or verified on order. */
  public long bytes() {
    return bytes.sum();
  }

  private void answer(BlockCopy order, Call<Empty> call) {
    long begun = Scheduler.current().nanos();
    try {
      reclaimer.requireDone(order.deletedBefore());
      begun = Scheduler.current().nanos(); // that wait is no load to rest from
      keeper.ensure(order.block());
      bytes.add(order.block().length());
      call.reply(Empty.MESSAGE);
    } catch (RuntimeException | InternalError e) {
      // Not thrown, because a failed copy is paced too.
      call.fail("block " + order.block().block(), e);
    }
    long took = Scheduler.current().nanos() - begun;
    Scheduler.current()
        .parkNanos(
            CopyPace.rest(
                took, sinceClientNanos.getAsLong(), order.urgent(), busyShare.getAsDouble()));
  }
}
