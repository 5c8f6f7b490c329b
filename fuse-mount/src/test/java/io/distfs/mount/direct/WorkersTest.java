package io.distfs.mount.direct;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.call.Waiting;
import io.distfs.mount.adapter.KilledCallers;
import io.distfs.mount.adapter.NodeIds;
import io.distfs.mount.pagecache.IoRequest;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.DescriptorSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WorkersTest {
  private static final int NO_DESCRIPTOR = -1;

  @Test
  void queuedRequestIsServedBesideALongOne() throws InterruptedException {
    CompletableFuture<Boolean> second = new CompletableFuture<>();
    Workers.Dispatch dispatch =
        exchange -> {
          if (exchange.opcode() == Opcodes.READDIR) {
            boolean _ = second.completeOnTimeout(false, 10, TimeUnit.SECONDS).join();
          } else {
            second.complete(true);
          }
        };
    DescriptorSocket.Pair pair = DescriptorSocket.pair(DescriptorSocket.Type.PACKETS);
    try (DescriptorSocket device = pair.ours();
        KilledCallers killed = new KilledCallers((_, _) -> {})) {
      try (DescriptorSocket kernel = pair.theirs()) {
        kernel.send(request(Opcodes.READDIR), List.of());
        kernel.send(request(Opcodes.GETATTR), List.of());
      }
      Workers workers =
          new Workers(
              new Device(device.descriptor()),
              new NodeIds(InodeId.ROOT),
              dispatch,
              killed,
              new Workers.Counts(2, 2));
      workers.start();
      workers.gate().open();

      assertThat(workers.awaitEnd(Duration.ofSeconds(20))).isTrue();
      assertThat(second).isCompletedWithValue(true);
    }
  }

  @Test
  void oneWorkerDefersReadsUpToALimitAndTheEndAwaitsThem() throws InterruptedException {
    Queue<Runnable> arrivals = new ConcurrentLinkedQueue<>();
    Queue<Long> finished = new ConcurrentLinkedQueue<>();
    CompletableFuture<Long> kept = new CompletableFuture<>();
    Workers.Dispatch dispatch =
        exchange -> {
          IoRequest.Deferral deferral = exchange.defer();
          if (deferral == null) {
            kept.complete(exchange.unique());
          } else {
            boolean mayBlock = exchange.unique() % 2 == 0;
            arrivals.add(() -> deferral.finish(() -> finished.add(exchange.unique()), mayBlock));
          }
        };
    DescriptorSocket.Pair pair = DescriptorSocket.pair(DescriptorSocket.Type.PACKETS);
    try (DescriptorSocket device = pair.ours();
        KilledCallers killed = new KilledCallers((_, _) -> {})) {
      Workers workers =
          new Workers(
              new Device(device.descriptor()),
              new NodeIds(InodeId.ROOT),
              dispatch,
              killed,
              new Workers.Counts(1, 1));
      workers.start();
      workers.gate().open();
      try (DescriptorSocket kernel = pair.theirs()) {
        for (long unique = 1; unique <= DeferredRequests.REQUESTS_MAX + 1; unique++) {
          ByteBuffer bytes =
              ByteBuffer.wrap(request(Opcodes.GETATTR)).order(ByteOrder.nativeOrder());
          kernel.send(bytes.putLong(8, unique).array(), List.of());
        }
      }

      assertThat(kept.orTimeout(20, TimeUnit.SECONDS).join())
          .isEqualTo(DeferredRequests.REQUESTS_MAX + 1);
      workers.gate().shut();
      assertThat(workers.drain()).isFalse();
      workers.gate().open();
      assertThat(workers.awaitEnd(Duration.ofMillis(50))).isFalse();
      arrivals.forEach(Runnable::run);

      assertThat(workers.awaitEnd(Duration.ofSeconds(20))).isTrue();
      assertThat(finished).doesNotHaveDuplicates().hasSize(DeferredRequests.REQUESTS_MAX);
    }
  }

  @Test
  void requestsBeginInOrderWhileThousandsWaitAndTheEndAwaitsThem() throws InterruptedException {
    int count = 2000;
    Queue<Long> begun = new ConcurrentLinkedQueue<>();
    CountDownLatch others = new CountDownLatch(count - 1);
    CompletableFuture<Void> interrupt = new CompletableFuture<>();
    CompletableFuture<Void> last = new CompletableFuture<>();
    Workers.Dispatch dispatch =
        exchange -> {
          if (exchange.opcode() == Opcodes.INTERRUPT) {
            interrupt.complete(null);
            return;
          }
          begun.add(exchange.unique());
          Waiting.until(exchange.unique() == count ? last : interrupt);
          others.countDown();
        };
    DescriptorSocket.Pair pair = DescriptorSocket.pair(DescriptorSocket.Type.PACKETS);
    try (DescriptorSocket device = pair.ours();
        KilledCallers killed = new KilledCallers((_, _) -> {})) {
      Workers workers =
          new Workers(
              new Device(device.descriptor()),
              new NodeIds(InodeId.ROOT),
              dispatch,
              killed,
              new Workers.Counts(2, 1));
      workers.start();
      workers.gate().open();
      Thread _ = Thread.ofPlatform().daemon().start(() -> sendAndInterrupt(pair.theirs(), count));

      assertThat(others.await(60, TimeUnit.SECONDS)).isTrue();
      assertThat(List.copyOf(begun)).hasSize(count).isSorted();
      await().atMost(Duration.ofSeconds(60)).until(workers::hasStopped);
      assertThat(workers.awaitEnd(Duration.ZERO)).isFalse();
      last.complete(null);
      assertThat(workers.awaitEnd(Duration.ofSeconds(60))).isTrue();
    }
  }

  private static void sendAndInterrupt(DescriptorSocket kernel, int count) {
    try (kernel) {
      for (long unique = 1; unique <= count; unique++) {
        kernel.send(
            ByteBuffer.wrap(request(Opcodes.GETATTR))
                .order(ByteOrder.nativeOrder())
                .putLong(8, unique)
                .array(),
            List.of());
      }
      kernel.send(request(Opcodes.INTERRUPT), List.of());
    }
  }

  private static byte[] request(int opcode) {
    return ByteBuffer.allocate(80).order(ByteOrder.nativeOrder()).putInt(80).putInt(opcode).array();
  }

  @Test
  void anEndWithoutAnUnmountIsAFailure() throws InterruptedException {
    try (KilledCallers killed = new KilledCallers((_, _) -> {})) {
      Workers workers =
          new Workers(
              new Device(NO_DESCRIPTOR),
              new NodeIds(InodeId.ROOT),
              _ -> {},
              killed,
              new Workers.Counts(2, 1));
      workers.start();
      workers.gate().open();
      assertThat(workers.awaitEnd(Duration.ofSeconds(20))).isTrue();
      assertThat(workers.hasFailed()).isTrue();
    }
  }
}
