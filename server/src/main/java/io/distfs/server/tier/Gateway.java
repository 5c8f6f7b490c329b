package io.distfs.server.tier;

import io.distfs.server.replication.ReplicaReader;
import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.config.TimeSpan;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Checksums;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.route.Call;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code BLOCK_READ} for moved blocks, as if this server held a replica. Clients read this
 * way what they cannot get from a data shard. Thread-safe; never blocks its caller.
 *
 * <p>An outage behind the gateway gives EBUSY. With EAGAIN or a timeout, a mount would suspect this
 * server and keep its writes away.
 */
public final class Gateway {
  private static final int UNIT = BlockInfo.CHECKSUM_UNIT_BYTES;

  /** A read that fails is repeated for this long before the client gets EBUSY. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

  /** That wait for a retry; each pool queues as many. */
  public static final int READS_MAX = 1024;

  private final BlockRows rows;
  private final ReplicaReader reader;
  private final Executor lookups;
  private final Function<BlockInfo, Executor> pools;
  private final Semaphore retries = new Semaphore(READS_MAX);
  private final LongAdder bytes = new LongAdder();

  /** With a pool for reading the state, and one for reading each block. */
  public Gateway(
      BlockRows rows, ReplicaReader reader, Executor lookups, Function<BlockInfo, Executor> pools) {
    this.rows = rows;
    this.reader = reader;
    this.lookups = lookups;
    this.pools = pools;
  }

  /** Returned to clients so far. */
  public long bytes() {
    return bytes.sum();
  }

  /** Takes over a read of a block that is not stored here. */
  public void take(BlockRead range, Call<BlockRead.Reply> call) {

    new Read(range, call).begin();
  }

  private record Data(BlockRead.Reply header, Payload payload) {}

  /** One request. Its steps run one after the other. */
  private final class Read {
    private final BlockRead range;
    private final Call<BlockRead.Reply> call;
    private final CompletableFuture<Data> result = new CompletableFuture<>();
    private volatile String obstacle = "no response in " + TimeSpan.text(PATIENCE);

    Read(BlockRead range, Call<BlockRead.Reply> call) {
      this.range = range;
      this.call = call;
    }

    void begin() {
      call.responder().reportProgressWhile(() -> !result.isDone());
      var _ = Scheduler.current().orTimeout(result, PATIENCE).whenComplete(this::respond);
      on(lookups, this::lookUp);
    }

    private void lookUp() {
      Optional<BlockInfo> local = rows.local(range.block());
      if (local.isPresent() && local.get().location().isMoved()) {
        on(pools.apply(local.get()), () -> read(local.get()));
      } else if (local.isEmpty() && rows.isGarbage(range.block())) {
        throw BlockRows.absent(range.block());
      } else {
        reconsider(local, BlockRows.absent(range.block()));
      }
    }

    private void read(BlockInfo row) {
      if (range.offset() < 0
          || range.length() < 1
          || range.offset() > row.length() - range.length()) {
        throw new FsException(
            Errno.EINVAL, range + " lies outside the block's " + row.length() + " bytes");
      }
      int from = range.offset() / UNIT * UNIT;
      int to = Math.min(row.length(), Math.ceilDiv(range.offset() + range.length(), UNIT) * UNIT);
      // The request's reservation may have expired in the queue, behind a stalled store.
      if (!call.responder().reserve(to - from, () -> on(lookups, this::lookUp))) {
        return;
      }
      try {
        ByteBuffer data = reader.read(row, from, to - from);
        bytes.add(data.remaining());
        var header = new BlockRead.Reply(from, Checksums.wrap(new Crc32c().units(data)));
        result.complete(new Data(header, Payload.of(data)));
      } catch (FsException e) {
        obstacle = e.detail();
        reconsider(Optional.of(row), e);
      }
    }

    /** A failure counts only if the leader has the same row. */
    private void reconsider(Optional<BlockInfo> tried, FsException failure) {
      var _ =
          rows.current(range.block(), tried)
              .thenAccept(
                  current -> {
                    BlockInfo row =
                        current.filter(found -> found.location().isMoved()).orElse(null);
                    if (row == null) {
                      result.completeExceptionally(BlockRows.absent(range.block()));
                    } else if (!current.equals(tried)) {
                      on(pools.apply(row), () -> read(row));
                    } else if (failure.errno() == Errno.EIO) {
                      result.completeExceptionally(failure);
                    } else if (retries.tryAcquire()) {
                      Scheduler.current()
                          .delayedExecutor(RETRY_PAUSE, Runnable::run)
                          .execute(
                              () -> {
                                retries.release();
                                on(pools.apply(row), () -> read(row));
                              });
                    } else {
                      result.completeExceptionally(new FsException(Errno.EBUSY, obstacle));
                    }
                  });
    }

    private void on(Executor pool, Runnable step) {
      var _ =
          CompletableFuture.completedFuture(step)
              .thenAcceptAsync(
                  next -> {
                    if (!result.isDone()) {
                      next.run();
                    }
                  },
                  pool)
              .whenComplete(
                  (_, error) -> {
                    if (error != null) {
                      result.completeExceptionally(error);
                    }
                  });
    }

    private void respond(@Nullable Data reply, @Nullable Throwable error) {

      if (reply != null) {
        call.reply(reply.header(), reply.payload());
        return;
      }
      switch (Futures.cause(Objects.requireNonNull(error))) {
        case TimeoutException _, RejectedExecutionException _ -> call.fail(Errno.EBUSY, obstacle);
        default -> call.fail("moved block " + range.block(), error);
      }
    }
  }
}
