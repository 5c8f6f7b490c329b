package io.distfs.server.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.shared.error.Errno;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Responder;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReadQueuesTest {
  private final AtomicLong nanos = new AtomicLong();
  private final ReadQueues queues = new ReadQueues(nanos::get);
  private final Queue<Runnable> queued = new ArrayDeque<>();
  private final Executor disk = queued::add;
  private final List<BooleanSupplier> polls = new ArrayList<>();

  private final class Client implements Responder {
    @Override
    public void reply(ByteBuffer header, Payload payload) {
      throw new AssertionError();
    }

    @Override
    public void fail(Errno errno, String message) {
      throw new AssertionError(message);
    }

    @Override
    public void redirect(@Nullable ServerId leader) {
      throw new AssertionError();
    }

    @Override
    public void reportProgressWhile(BooleanSupplier advancing) {
      polls.add(advancing);
    }
  }

  private ReadQueues.Ticket queueBehind(int reads) {
    for (int i = 0; i < reads; i++) {
      queues.ticket(new Client()).on(disk).execute(() -> {});
    }
    ReadQueues.Ticket ticket = queues.ticket(new Client());
    ticket.on(disk).execute(() -> {});
    return ticket;
  }

  private boolean advancesAfter(int reads) {
    for (int i = 0; i < reads; i++) {
      queued.remove().run();
    }
    nanos.addAndGet(ReadQueues.AWAITED_NANOS_MAX + 1);
    return polls.getLast().getAsBoolean();
  }

  @Test
  void readWaitsForABusyDiskButNotForAFailingOne() {
    ReadQueues.Ticket ticket = queueBehind(ReadQueues.LONG_QUEUE_READS);
    assertThat(polls).as("a short queue needs no timer").hasSize(1);

    assertThat(advancesAfter(ReadQueues.BUSY_READS_MIN)).isTrue();
    ticket.requireAwaited();

    assertThat(advancesAfter(1)).isFalse();
    assertThatThrownBy(ticket::requireAwaited).hasMessageContaining("EAGAIN");
  }

  @Test
  void readOfSeveralDisksFailsOnlyOnceItsClientStopsWaiting() {
    AtomicLong checks = new AtomicLong();
    ReadQueues.Ticket ticket =
        new ReadQueues(
                () -> {
                  checks.incrementAndGet();
                  return nanos.get();
                })
            .ticket(new Client());
    nanos.set(ReadQueues.AWAITED_NANOS_MAX - TimeUnit.MILLISECONDS.toNanos(1));

    CompletableFuture<Void> result = ticket.whileAwaited(new CompletableFuture<>());
    await().until(() -> result.isDone() || checks.get() > 5);
    assertThat(result).isNotDone();

    nanos.set(ReadQueues.AWAITED_NANOS_MAX + 1);
    assertThatThrownBy(result::join).hasMessageContaining("EAGAIN");
  }
}
