package io.distfs.server.replication;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.BlockCopy;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.wire.CopyCodec;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the copies of blocks that the leader orders from this server. Thread-safe. */
public final class CopyService {
  /**
   * Threads that carry out orders. Each waits for an fsync, so this many small blocks share one.
   */
  public static final int THREADS = 16;

  private static final Logger LOG = LoggerFactory.getLogger(CopyService.class);

  private final Reclaimer reclaimer;
  private final ReplicaKeeper keeper;
  private final Executor pool;
  private final LongAdder bytes = new LongAdder();
  private final LongSupplier sinceClientNanos;

  /**
   * A service over these parts, which stay the caller's.
   *
   * @param pool a bounded one of platform threads, which rest between copies
   * @param sinceClientNanos how long ago a client last asked for blocks
   */
  public CopyService(
      Reclaimer reclaimer, ReplicaKeeper keeper, Executor pool, LongSupplier sinceClientNanos) {

    this.reclaimer = reclaimer;
    this.keeper = keeper;
    this.pool = pool;
    this.sinceClientNanos = sinceClientNanos;
  }

  /** {@code BLOCK_COPY}: see {@link BlockCopy}. */
  public void copy(Request request, Responder responder) {
    request.payload().close();
    try {
      BlockCopy order = CopyCodec.decode(request.header());
      pool.execute(() -> answer(order, responder));
      responder.reportProgressWhile(keeper::isReceiving);
    } catch (FsException e) {
      responder.fail(e.errno(), e.detail());
    } catch (RejectedExecutionException e) {
      responder.fail(Errno.EAGAIN, "too many copies are ordered already");
    }
  }

  /** Bytes of the replicas that this server has copied or verified on order. */
  public long bytes() {
    return bytes.sum();
  }

  private void answer(BlockCopy order, Responder responder) {
    long begun = Scheduler.current().nanos();
    try {
      reclaimer.requireDone(order.deletedBefore());
      begun = Scheduler.current().nanos(); // that wait is no load to rest from
      keeper.ensure(order.block());
      bytes.add(order.block().length());
      responder.reply(ByteBuffer.allocate(0), Payload.empty());
    } catch (FsException e) {
      responder.fail(e.errno(), e.detail());
    } catch (InternalError e) { // how the JVM tells of an I/O error under a mapping
      responder.fail(Errno.EIO, "the device failed: " + e.getMessage());
    } catch (RuntimeException e) {
      LOG.error("copying block {} failed on a broken invariant", order.block().block(), e);
      responder.fail(Errno.EIO, "the server failed on this request: " + e);
    }
    long took = Scheduler.current().nanos() - begun;
    Scheduler.current()
        .parkNanos(CopyPace.rest(took, sinceClientNanos.getAsLong(), order.urgent()));
  }
}
