package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.PlatformContract.assertFails;
import static io.distfs.integration.simulation.PlatformContract.await;
import static io.distfs.integration.simulation.PlatformContract.failureOf;
import static io.distfs.integration.simulation.PlatformContract.number;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.assembly.Platform;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.Listener;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.PeerRpc;
import io.distfs.shared.transport.Reception;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.transport.TransportServer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/** What the services rely on in a transport. */
final class TransportContract {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final MessageKind KIND = MessageKind.CLUSTER;
  private static final int FAIL = -1;
  private static final int REDIRECT = -2;
  private static final int IGNORE = -3;
  private static final ServerId LEADER = new ServerId(2);

  private final Platform platform;
  private final HostPort address;
  private final PeerRpc rpc;
  private final List<Integer> received = new CopyOnWriteArrayList<>();

  TransportContract(Platform platform, HostPort address) {
    this.platform = platform;
    this.address = address;
    this.rpc = platform.connectFrom(Identity.tool(), ServerTrust.own(), null, null);
  }

  private void handle(Request request, Responder responder) {
    int value = request.header().getInt();
    received.add(value);
    switch (value) {
      case FAIL -> throw new FsException(Errno.ENOSPC, "as asked");
      case REDIRECT -> responder.redirect(LEADER);
      case IGNORE -> {}
      default -> responder.reply(number(value + 1), Payload.of(number(request.payload().bytes())));
    }
  }

  private CompletableFuture<Integer> call(int value, Duration deadline) {
    return rpc.question(address, KIND, number(value), deadline).thenApply(ByteBuffer::getInt);
  }

  void check() {
    assertFails(call(0, LONG), Errno.EHOSTDOWN);
    CompletableFuture<Integer> open;
    try (Listener _ =
        platform.listen(
            TransportServer.Settings.of(address),
            Reception.of(Identity.tool(), Map.of(KIND, this::handle)))) {
      await(() -> call(0, LONG).exceptionally(_ -> 0).join() == 1, "the end of the back-off");
      keepsTheOrderOfALane();
      carriesPayloadsAndErrors();
      assertFails(call(IGNORE, Duration.ofMillis(200)), Errno.ETIMEDOUT);
      open = call(IGNORE, LONG);
      assertThat(call(1, LONG).join()).as("a call behind an unanswered one").isEqualTo(2);
    }
    assertFails(open, Errno.EHOSTDOWN);
    rpc.close();
    assertFails(call(0, LONG), Errno.EHOSTDOWN);
  }

  private void keepsTheOrderOfALane() {
    received.clear();
    List<Integer> values = IntStream.range(0, 200).boxed().toList();
    List<CompletableFuture<Integer>> calls =
        values.stream().map(value -> call(value, LONG)).toList();

    assertThat(calls.stream().map(call -> call.join() - 1).toList()).isEqualTo(values);
    assertThat(received).isEqualTo(values);
  }

  private void carriesPayloadsAndErrors() {
    var large = new RpcClient.Outgoing(number(0), Payload.of(ByteBuffer.allocate(300_000)));
    int echoed =
        rpc.call(address, Lane.BULK, KIND, large, LONG)
            .thenApply(
                reply -> Connection.take(reply.payload()).order(ByteOrder.LITTLE_ENDIAN).getInt())
            .join();

    assertThat(echoed).isEqualTo(300_000);
    assertFails(call(FAIL, LONG), Errno.ENOSPC);
    assertFails(rpc.question(address, MessageKind.HEALTH, number(0), LONG), Errno.EOPNOTSUPP);
    assertThat(failureOf(call(REDIRECT, LONG)))
        .isInstanceOfSatisfying(
            NotLeaderException.class, e -> assertThat(e.leader()).isEqualTo(LEADER));
  }
}
