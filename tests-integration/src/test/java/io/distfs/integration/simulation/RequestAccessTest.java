package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.server.InProcessCluster;
import io.distfs.server.session.ReadOnlyThrottle;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.maintenance.DiskRequest;
import io.distfs.shared.transport.KeyDecisions;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.wire.MaintenanceCodec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Compares the access control of every kind of request with {@code request-access.txt}, which
 * explains its columns. A changed row is a change of security or of the protocol.
 */
@InSimulatedTime
class RequestAccessTest {
  private static final KeyId KEY = new KeyId(ByteString.wrap(new byte[KeyId.BYTES]));
  private static final KeyHolder SERVER = new KeyHolder.Server(new ServerId(1));
  private static final KeyHolder MOUNT = new KeyHolder.Mount(false);
  private static final KeyHolder READ_ONLY = new KeyHolder.Mount(true);

  /** More requests than any throttle admits at once. */
  private static final int FLOOD = 2500;

  private final InProcessCluster cluster;
  private final SimulatedNetwork network;

  RequestAccessTest(InProcessCluster cluster, SimulatedNetwork network) {
    this.cluster = cluster;
    this.network = network;
  }

  @Test
  void everyKindIsTreatedAsRecorded() throws IOException {
    List<ServerId> ids = cluster.format(3, 3).ids();
    cluster.start(ids.getFirst()); // alone, it waits for the others
    Map<MessageKind, String> starting = new EnumMap<>(MessageKind.class);
    for (MessageKind kind : MessageKind.values()) {
      starting.put(kind, send(cluster.address(ids.getFirst()), request(kind, malformed(), null)));
    }
    cluster.stopAll();
    ServerId leader = cluster.startAll().leader();
    ServerId follower = ids.get(ids.getFirst().equals(leader) ? 1 : 0);

    List<String> rows = new ArrayList<>();
    for (MessageKind kind : MessageKind.values()) {
      ByteBuffer header = kind == MessageKind.DISK_ADMIN ? forDiskOf(leader) : malformed();
      rows.add(
          String.join(
              " | ",
              kind.name(),
              keys(kind),
              throttle(kind),
              starting.get(kind),
              responses(leader, kind, header),
              responses(follower, kind, header)));
    }

    assertThat(rows).containsExactlyInAnyOrderElementsOf(recorded());
  }

  @Test
  void serversThrottleOnlyReadOnlyKeys() {
    HostPort leader = cluster.address(cluster.format(1, 0).startAll().leader());
    ByteBuffer overBurst = ByteBuffer.allocate(64 << 10);

    assertThat(send(leader, request(MessageKind.FLUSH_MOUNTS, overBurst, MOUNT))).isEqualTo("ok");
    assertThat(send(leader, request(MessageKind.FLUSH_MOUNTS, overBurst, READ_ONLY)))
        .isEqualTo("EAGAIN");
  }

  private static String keys(MessageKind kind) {
    return String.join(
        " ",
        KeyDecisions.permission(SERVER, kind),
        KeyDecisions.permission(MOUNT, kind),
        KeyDecisions.permission(READ_ONLY, kind),
        KeyDecisions.permission(null, kind));
  }

  private static String throttle(MessageKind kind) {
    ReadOnlyThrottle shared = new ReadOnlyThrottle(() -> 0);
    return String.join(
        " ",
        admitted(new ReadOnlyThrottle(() -> 0), kind, true),
        admitted(shared, kind, false),
        admitted(shared, MessageKind.QUERY, false));
  }

  private static String admitted(ReadOnlyThrottle throttle, MessageKind kind, boolean responds) {
    AtomicInteger count = new AtomicInteger();
    RequestHandler handler =
        throttle.limit(
            kind,
            (request, responder) -> {
              count.incrementAndGet();
              if (responds) {
                responder.reply(request.header(), Payload.empty());
              }
            });
    for (int i = 0; i < FLOOD; i++) {
      handler.handle(
          request(kind, malformed(), READ_ONLY), new Recorder(new CompletableFuture<>()));
    }
    return count.get() == FLOOD ? "all" : count.toString();
  }

  private String responses(ServerId server, MessageKind kind, ByteBuffer header) {
    if (kind == MessageKind.RAFT) {
      return "simulated";
    }
    HostPort address = cluster.address(server);
    return String.join(
        " ",
        send(SimulatedNetwork.adminSocket(address), request(kind, header, null)),
        send(address, request(kind, header, null)),
        send(address, request(kind, header, SERVER)),
        send(address, request(kind, header, MOUNT)));
  }

  /** Calls the handler directly, because simulated connections have no keys. */
  private String send(HostPort address, Request request) {
    SimulatedListener listener = Objects.requireNonNull(network.listenerAt(address));
    RequestHandler handler = listener.reception().handlers().get(request.kind());
    if (handler == null) {
      return "-";
    }
    Recorder recorder = new Recorder(new CompletableFuture<>());
    listener.loop.execute(
        () -> {
          try {
            handler.handle(request, recorder);
          } catch (NotLeaderException e) {
            recorder.redirect(e.leader());
          } catch (FsException e) {
            recorder.fail(e.errno(), e.detail());
          }
        });
    String response = recorder.response().join();
    assertThatThrownBy(request.payload()::close, "%s leaks its payload", request.kind())
        .isInstanceOf(IllegalStateException.class);
    return response;
  }

  private static Request request(MessageKind kind, ByteBuffer header, @Nullable KeyHolder holder) {
    return new Request(
        kind,
        header.duplicate(),
        Payload.of(ByteBuffer.allocate(1)),
        holder == null ? null : KEY,
        holder);
  }

  private static ByteBuffer malformed() {
    return ByteBuffer.wrap(new byte[] {-1});
  }

  private static ByteBuffer forDiskOf(ServerId server) {
    return MaintenanceCodec.DISK_REQUEST.encode(
        new DiskRequest(DiskRequest.Action.POLL_DRAIN, server, "/no-such-disk"));
  }

  private static List<String> recorded() throws IOException {
    try (InputStream in =
        Objects.requireNonNull(
            RequestAccessTest.class.getResourceAsStream("/simulation/request-access.txt"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> line.replaceAll(" +", " "))
          .toList();
    }
  }

  private record Recorder(CompletableFuture<String> response) implements Responder {
    @Override
    public void reply(ByteBuffer header, Payload payload) {
      payload.close();
      response.complete("ok");
    }

    @Override
    public void fail(Errno errno, String message) {
      response.complete(errno.name());
    }

    @Override
    public void redirect(@Nullable ServerId leader) {
      response.complete("redirect");
    }
  }
}
