package io.distfs.shared.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.shared.cluster.HostPort;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How a handler learns that its caller has given up. */
@Timeout(30)
class CancelTest {
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final Duration LONG = Duration.ofMinutes(1);

  private final HostPort address = FreePort.next();
  private final NettyRpcClient client = new NettyRpcClient(Identity.client(), ServerTrust.own());
  private final BlockingQueue<Responder> received = new LinkedBlockingQueue<>();
  private final TransportServer server =
      TransportServer.bind(
          TransportServer.Settings.of(address),
          Identity.client(),
          Map.of(MessageKind.QUERY, (_, responder) -> received.add(responder)));

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  private CompletableFuture<ByteBuffer> ask(Duration deadline) {
    return client.question(address, MessageKind.QUERY, ByteBuffer.allocate(0), deadline);
  }

  @Test
  void timeoutAbandonsOnlyItsOwnQuery() throws InterruptedException {
    var _ = ask(LONG);
    Responder patient = received.take();
    var _ = ask(Duration.ofMillis(300));
    Responder impatient = received.take();

    await().atMost(PATIENCE).until(impatient::isAbandoned);
    assertThat(patient.isAbandoned()).isFalse();
    assertThat(impatient.connection()).isEqualTo(patient.connection());
  }

  @Test
  void cancellingADerivedFutureAbandonsASlowQuery() throws InterruptedException {
    CompletableFuture<Integer> derived = ask(LONG).thenApply(ByteBuffer::getInt);
    Responder responder = received.take();
    responder.reportProgressWhile(() -> true);
    derived.cancel(false);

    await().atMost(PATIENCE).until(responder::isAbandoned);
  }

  @Test
  void closingTheConnectionAbandonsItsQueries() throws InterruptedException {
    var _ = ask(LONG);
    Responder responder = received.take();
    client.close();

    await().atMost(PATIENCE).until(responder::isAbandoned);
  }
}
