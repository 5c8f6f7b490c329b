package io.distfs.shared.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.shared.cluster.HostPort;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls time out on lack of progress, not on the duration of a transfer. */
@Timeout(120)
class SlowLinkTest {
  private static final Duration TIMEOUT = Duration.ofMillis(1500);
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final int BEYOND_TIMEOUT_BYTES = 2 * SlowLink.BYTES_PER_SECOND;

  private final AtomicInteger received = new AtomicInteger();
  private final AtomicBoolean working = new AtomicBoolean();
  private final NettyRpcClient client = new NettyRpcClient(Identity.client(), ServerTrust.own());
  private final TransportServer server;
  private final SlowLink link;

  SlowLinkTest() throws IOException {
    HostPort address = FreePort.next();
    server =
        TransportServer.bind(
            TransportServer.Settings.of(address),
            Identity.client(),
            Map.of(MessageKind.QUERY, this::serve));
    link = new SlowLink(address);
    await().atMost(LONG).ignoreExceptions().until(() -> call(Lane.CONTROL, 0, 0, LONG).join() == 0);
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    link.close();
    server.close();
  }

  /** Responds with as many bytes as requested; never, for a negative count. */
  private void serve(Request request, Responder responder) {
    request.payload().close();
    received.incrementAndGet();
    int bytes = request.header().getInt();
    if (bytes < 0) {
      responder.reportProgressWhile(working::get);
    } else {
      responder.reply(ByteBuffer.allocate(0), Payload.of(ByteBuffer.allocate(bytes)));
    }
  }

  private CompletableFuture<Integer> call(Lane lane, int upBytes, int downBytes, Duration timeout) {
    ByteBuffer header = ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN).putInt(0, downBytes);
    var message = new RpcClient.Outgoing(header, Payload.of(ByteBuffer.allocate(upBytes)));
    return client
        .call(link.address(), lane, MessageKind.QUERY, message, timeout)
        .thenApply(
            reply -> {
              try (Payload payload = reply.payload()) {
                return payload.bytes();
              }
            });
  }

  private static void assertTimesOut(CompletableFuture<?> call) {
    assertThat(call).failsWithin(LONG).withThrowableThat().withMessageContaining("ETIMEDOUT");
  }

  @Test
  void slowTransferInBothDirectionsAndTheCallBehindItOutliveTheirTimeout() {
    var large = call(Lane.CONTROL, BEYOND_TIMEOUT_BYTES, BEYOND_TIMEOUT_BYTES, TIMEOUT);
    var behind = call(Lane.CONTROL, 0, 1, TIMEOUT);

    assertThat(large.join()).isEqualTo(BEYOND_TIMEOUT_BYTES);
    assertThat(behind.join()).isEqualTo(1);
  }

  @Test
  void oneWayMessagesInTheWriteBufferOutliveTheirTimeout() {
    List<CompletableFuture<Void>> posts = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      var message =
          new RpcClient.Outgoing(ByteBuffer.allocate(4), Payload.of(ByteBuffer.allocate(1 << 20)));
      posts.add(client.post(link.address(), Lane.CONTROL, MessageKind.QUERY, message, TIMEOUT));
    }
    await()
        .during(TIMEOUT.plusMillis(300))
        .until(() -> posts.stream().noneMatch(CompletableFuture::isCompletedExceptionally));
  }

  @Test
  void keepAliveOvertakesABacklog() {
    long before = client.link().backlogNanos();
    var large = call(Lane.CONTROL, 4 << 20, 0, LONG);
    await().until(() -> client.link().backlogNanos() != before);

    assertThat(call(Lane.CONTROL_EXPRESS, 0, 1, LONG).join()).isEqualTo(1);
    assertThat(large).isNotDone();
  }

  @Test
  void keepAliveSharesAConnectionWithoutBacklog() {
    assertThat(call(Lane.CONTROL_EXPRESS, 0, 1, LONG).join()).isEqualTo(1);
    assertThat(server.connections()).isEqualTo(1);
  }

  @Test
  void stalledCallsTimeOutAndTheirQueuedBytesAreNotSent() {
    link.stall();
    IntStream.range(0, 48)
        .mapToObj(_ -> call(Lane.CONTROL, 1 << 20, 0, Duration.ofMillis(300)))
        .toList()
        .forEach(SlowLinkTest::assertTimesOut);
    link.runAtFullSpeed();

    assertThat(call(Lane.CONTROL, 0, 1, LONG).join()).isEqualTo(1);
    assertThat(received.get()).as("only what the sockets had taken").isLessThan(24);
  }

  @Test
  void otherTrafficDoesNotKeepAnUnansweredCallAlive() {
    var unanswered = call(Lane.CONTROL, 0, -1, Duration.ofMillis(400));
    while (!unanswered.isDone()) {
      var _ = call(Lane.CONTROL, 0, SlowLink.BYTES_PER_SECOND / 4, LONG).join();
    }
    assertTimesOut(unanswered);
  }

  @Test
  void callLivesAsLongAsItsHandlerReportsProgress() {
    working.set(true);
    var slow = call(Lane.CONTROL, 0, -1, TIMEOUT);
    await().during(TIMEOUT.plusMillis(300)).until(() -> !slow.isDone());

    working.set(false);
    assertTimesOut(slow);
  }

  @Test
  void noticeHasItsDocumentedBytes() {
    assertThat(new ProgressNotice(0x0107, true).encode().array())
        .containsExactly(7, 1, 0, 0, 0, 0, 0, 0, 1);
  }
}
