package io.distfs.shared.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.key.TestKeys;
import io.distfs.shared.route.Call;
import io.distfs.shared.sizing.Sizes;
import io.distfs.shared.wire.WireCodec;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A server with little network memory and the event loops of a large machine, over TLS. */
@Timeout(120)
class NetworkMemoryTest {
  private static final int MIB = 1 << 20;
  private static final int BUDGET_BYTES = 4 * MIB;

  /** Its reserved half has room for one whole response to each paused reader, and one more. */
  private static final int RESPONSES_BYTES = 16 * MIB;

  private static final Duration LONG = Duration.ofSeconds(60);
  private static final NodeKey SERVER = TestKeys.expired();
  private static final NodeKey MOUNT = TestKeys.of("mount");
  private static final TlsPolicy POLICY =
      new TlsPolicy(_ -> false, () -> SslProvider.OPENSSL, LONG.toMillis());
  private static final ByteBuffer DATA = randomData();

  private final HostPort address = FreePort.next();
  private final Budgets budgets = budgets();
  private final AtomicInteger reads = new AtomicInteger();
  private final List<Socket> paused = new ArrayList<>();
  private final Map<Long, Set<String>> threadsByFlow = new ConcurrentHashMap<>();
  private volatile CompletableFuture<Void> disk = CompletableFuture.completedFuture(null);
  private final TransportServer server =
      new TransportServer(
          new TransportServer.Settings(
              address,
              false,
              8,
              OtherUsers.REFUSED,
              new ServerTls(SERVER, _ -> new KeyHolder.Mount())),
          Reception.of(
              Identity.client(),
              Map.of(
                  MessageKind.BLOCK_READ,
                  this::read,
                  MessageKind.BLOCK_PIECE,
                  this::write,
                  MessageKind.QUERY,
                  this::write,
                  MessageKind.LEASED_QUERY,
                  this::query)),
          POLICY,
          budgets);
  private final NettyRpcClient client =
      new NettyRpcClient(
          Identity.client(),
          ServerTrust.own(),
          null,
          POLICY,
          () -> new ClientTls(MOUNT, SERVER.id()::equals),
          new Sizes(12, Sizes.SMALL.memoryBytes()));

  private static Budgets budgets() {
    Budgets small = Budgets.of(BUDGET_BYTES);
    return new Budgets(
        Budgets.of(RESPONSES_BYTES).responses(),
        small.uploads(),
        small.forwarded(),
        small.headers());
  }

  private static ByteBuffer randomData() {
    byte[] bytes = new byte[MIB];
    new Random(1).nextBytes(bytes);
    return ByteBuffer.allocateDirect(MIB).put(bytes).flip();
  }

  @AfterEach
  void closedConnectionsHoldNothing() throws IOException {
    try (server) {
      client.close();
      for (Socket socket : paused) {
        socket.close();
      }
      for (SharedBudget budget : budgets.byName().values()) {
        await()
            .pollDelay(Duration.ZERO)
            .atMost(LONG)
            .until(() -> budget.usedBytes() == 0 && budget.waitingClaims() == 0);
      }
    }
  }

  private void read(Request request, Responder responder) {
    request.payload().close();
    Runnable send = () -> responder.reply(ByteBuffer.allocate(0), Payload.of(DATA.duplicate()));
    if (responder.reserve(MIB, send)) {
      send.run();
    }
    reads.incrementAndGet();
  }

  private void query(Request request, Responder responder) {
    reads.incrementAndGet();
    WireCodec<ByteBuffer> raw = new WireCodec<>(ByteBuffer::duplicate, ByteBuffer::duplicate);
    new Call<>(new Rpc<>(request.kind(), raw, raw), request, responder)
        .replyOrRepeat(DATA, () -> query(request, responder));
  }

  private void write(Request request, Responder responder) {
    threadsByFlow
        .computeIfAbsent(
            request.header().order(ByteOrder.BIG_ENDIAN).getLong(0),
            _ -> ConcurrentHashMap.newKeySet())
        .add(Thread.currentThread().getName());
    var _ = disk.thenRun(() -> responder.reply(request.header(), request.payload()));
  }

  private static RpcClient.Outgoing message(Flow flow, int bytes) {
    return new RpcClient.Outgoing(
        ByteBuffer.allocate(Long.BYTES).putLong(0, flow.id()),
        Payload.of(DATA.slice(0, bytes)),
        flow);
  }

  /** Completes with whether the response has the data. */
  private CompletableFuture<Boolean> call(MessageKind kind, Flow flow, Duration timeout) {
    int bytes = kind == MessageKind.BLOCK_READ ? 0 : MIB;
    return client
        .call(
            address,
            Lane.isBulk(kind) ? Lane.BULK : Lane.CONTROL,
            kind,
            message(flow, bytes),
            timeout)
        .thenApply(
            reply -> {
              try (Payload payload = reply.payload()) {
                return payload.views()[0].equals(DATA);
              }
            });
  }

  /** Begins requests, and then neither sends their payloads nor reads. */
  private void pauseAfter(int count, MessageKind kind, int payloadBytes) throws Exception {
    Socket tls = connect();
    for (int id = 1; id <= count; id++) {
      tls.getOutputStream()
          .write(RawFrames.of(FrameType.REQUEST, kind, id, ByteBuffer.allocate(0), payloadBytes));
    }
  }

  private Socket connect() throws Exception {
    Socket socket = new Socket(address.host(), address.port());
    paused.add(socket);
    Socket tls =
        RawTls.context(MOUNT)
            .getSocketFactory()
            .createSocket(socket, address.host(), address.port(), true);
    tls.getOutputStream().write(RawTls.hello());
    assertThat(tls.getInputStream().read()).isNotNegative();
    return tls;
  }

  @Test
  void incompleteHeadersShareABudget() throws Exception {
    byte[] frame =
        RawFrames.of(FrameType.REQUEST, MessageKind.LEASED_QUERY, 1, ByteBuffer.allocate(MIB), 0);
    List<Socket> senders = new ArrayList<>();
    while (senders.size() < 6) {
      senders.add(connect());
    }
    for (Socket sender : senders) {
      sender.getOutputStream().write(frame, 0, 1000);
    }
    await()
        .until(
            () ->
                budgets.byName().values().stream().mapToInt(SharedBudget::waitingClaims).sum()
                    == 2);

    assertThat(
            client.question(address, MessageKind.LEASED_QUERY, ByteBuffer.allocate(0), LONG).join())
        .isEqualTo(DATA);
    var large = client.question(address, MessageKind.LEASED_QUERY, ByteBuffer.allocate(MIB), LONG);
    for (Socket socket : paused) {
      socket.close();
    }
    assertThat(large.join()).isEqualTo(DATA);
  }

  @Test
  void pausedReadersTakeLittleMemoryAndStarveNoOther() throws Exception {
    long before = SocketOptions.usedBytes();
    for (int i = 0; i < 6; i++) {
      pauseAfter(32, MessageKind.BLOCK_READ, 0);
    }
    await().atMost(LONG).until(() -> reads.get() == 6 * 32);

    assertThat(call(MessageKind.BLOCK_READ, Flow.NONE, LONG).join()).isTrue();

    assertThat(budgets.responses().waitingClaims()).isPositive();
    assertThat(budgets.responses().usedBytes()).isLessThan(RESPONSES_BYTES);
    assertThat(SocketOptions.usedBytes() - before).isLessThan(BUDGET_BYTES);
  }

  @Test
  void pausedWriterLosesTheMemoryThatOthersWaitFor() throws Exception {
    pauseAfter(1, MessageKind.BLOCK_PIECE, BUDGET_BYTES);
    await().atMost(LONG).until(budgets.uploads()::isExhausted);
    var upload = call(MessageKind.BLOCK_PIECE, Flow.NONE, LONG);

    AtomicLong nanos = new AtomicLong(System.nanoTime());
    await()
        .until(
            () -> {
              budgets.uploads().tick(nanos.addAndGet(SharedBudget.TICK_NANOS));
              return upload.isDone();
            });

    assertThat(upload.join()).isTrue();
  }

  @Test
  void callsThatWaitForMemoryOutliveTheirTimeout() {
    Duration timeout = Duration.ofSeconds(2);
    List<MessageKind> kinds = List.of(MessageKind.BLOCK_READ, MessageKind.QUERY);
    kinds.forEach(kind -> assertThat(call(kind, Flow.NONE, LONG).join()).isTrue());
    var all =
        budgets.byName().values().stream()
            .map(budget -> budget.new Claim(new SharedBudget.Account(), RESPONSES_BYTES, () -> {}))
            .toList();
    all.forEach(claim -> claim.fill(RESPONSES_BYTES));

    var calls = kinds.stream().map(kind -> call(kind, Flow.NONE, timeout)).toList();
    await()
        .during(timeout.plusMillis(300))
        .until(() -> calls.stream().noneMatch(CompletableFuture::isDone));
    all.forEach(SharedBudget.Claim::release);

    assertThat(calls).allMatch(CompletableFuture::join);
  }

  @Test
  void forwardedUploadsWaitForASlowDiskInsteadOfFailing() {
    disk = new CompletableFuture<>();
    var calls =
        LongStream.range(0, ClientConnection.OUTBOUND_BYTES_MAX / MIB + 16)
            .mapToObj(id -> call(MessageKind.BLOCK_PIECE, new Flow(id, 1), LONG))
            .toList();
    await().atMost(LONG).until(() -> budgets.uploads().waitingClaims() > 0);
    assertThat(threadsByFlow).hasSizeLessThanOrEqualTo(BUDGET_BYTES / MIB);

    disk.complete(null);

    assertThat(calls).allMatch(CompletableFuture::join);
  }

  @Test
  void lastHopOfAChainDoesNotQueueBehindAnEarlierHop() {
    assertThat(call(MessageKind.BLOCK_PIECE, new Flow(1, 2), LONG).join()).isTrue();
    assertThat(call(MessageKind.BLOCK_PIECE, new Flow(2, 1), LONG).join()).isTrue();
    assertThat(server.connections()).isEqualTo(2);
  }

  @Test
  void blockDataHasItsOwnEventLoops() {
    assertThat(call(MessageKind.QUERY, new Flow(1, 0), LONG).join()).isTrue();
    assertThat(call(MessageKind.BLOCK_PIECE, new Flow(2, 0), LONG).join()).isTrue();
    assertThat(threadsByFlow.get(1L)).allMatch(name -> name.startsWith("distfs-server-net"));
    assertThat(threadsByFlow.get(2L)).allMatch(name -> name.startsWith("distfs-server-bulk"));
  }

  @Test
  void backlogOpensMoreConnectionsAndAFlowStaysOnOne() {
    assertThat(call(MessageKind.BLOCK_READ, Flow.NONE, LONG).join()).isTrue();
    assertThat(call(MessageKind.BLOCK_READ, Flow.NONE, LONG).join()).isTrue();
    assertThat(server.connections()).isEqualTo(1);
    disk = new CompletableFuture<>();
    List<CompletableFuture<Reply>> calls = new CopyOnWriteArrayList<>();

    await()
        .atMost(LONG)
        .pollInterval(Duration.ofMillis(10))
        .until(
            () -> {
              Flow flow = new Flow(calls.size() + 1L, 0);
              var _ =
                  client.post(address, Lane.BULK, MessageKind.BLOCK_PIECE, message(flow, 0), LONG);
              calls.add(
                  client.call(address, Lane.BULK, MessageKind.BLOCK_PIECE, message(flow, 0), LONG));
              return calls.size() > 32
                  && threadsByFlow.values().stream().flatMap(Set::stream).distinct().count() >= 3;
            });
    disk.complete(null);
    calls.forEach(call -> call.join().payload().close());

    assertThat(server.connections()).isEqualTo(3);
    assertThat(threadsByFlow.values()).allMatch(threads -> threads.size() == 1);
  }

  @Test
  void largeQueryResultWithoutMemoryIsComputedAgainInItsTurn() {
    var all = budgets.responses().new Claim(new SharedBudget.Account(), RESPONSES_BYTES, () -> {});
    all.fill(RESPONSES_BYTES);
    var result = client.question(address, MessageKind.LEASED_QUERY, ByteBuffer.allocate(0), LONG);
    await().atMost(LONG).until(() -> budgets.responses().waitingClaims() == 1);

    all.release();

    assertThat(result.join()).isEqualTo(DATA);
    assertThat(reads).hasValue(2);
  }
}
