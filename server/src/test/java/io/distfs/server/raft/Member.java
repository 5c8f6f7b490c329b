package io.distfs.server.raft;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.transport.TransportServer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** One server of a test cluster: engine, toy state, its own transport, and wires to cut. */
final class Member implements AutoCloseable {
  private final ServerId id;
  private final ToyState state;
  private final CutClient client;
  private final TransportServer server;
  private final JRaftEngine engine;
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private final AtomicInteger filePieces = new AtomicInteger();
  private volatile boolean cut;
  private volatile BooleanSupplier deafWhen = () -> false;

  private Member(RaftSettings settings, ToyState state, HostPort address) {
    this.id = settings.self();
    this.state = state;
    ClusterMap map = settings.map();
    Identity identity = Identity.server(map.cluster(), id);
    client = new CutClient(new NettyRpcClient(identity, ServerTrust.own()));
    engine = JRaftEngine.start(settings, state, client, failure::complete);
    server =
        TransportServer.bind(
            TransportServer.Settings.of(address),
            identity,
            Map.of(
                MessageKind.RAFT,
                (request, responder) -> {
                  if (request.header().get(request.header().position())
                      == RaftMessage.GET_FILE.number()) {
                    filePieces.incrementAndGet();
                  }
                  if (cut || deafWhen.getAsBoolean()) {
                    request.payload().close();
                  } else {
                    engine.requests().handle(request, responder);
                  }
                }));
  }

  static Member start(RaftSettings settings, ToyState state) {
    ServerInfo info = Objects.requireNonNull(settings.map().server(settings.self()));
    return start(settings, state, info.address());
  }

  static Member start(RaftSettings settings, ToyState state, HostPort address) {
    return new Member(settings, state, address);
  }

  static Member start(ClusterMap map, ServerId id, Path folder) {
    return start(RaftSettings.of(id, map, folder), new ToyState());
  }

  /** Cuts this member off from all others, or heals the cut. */
  void cut(boolean now) {
    cut = now;
    client.cut(now);
  }

  /** Drops the requests that arrive while this holds. */
  void deafWhen(BooleanSupplier condition) {
    deafWhen = condition;
  }

  CutClient client() {
    return client;
  }

  ServerId id() {
    return id;
  }

  ToyState state() {
    return state;
  }

  JRaftEngine engine() {
    return engine;
  }

  /** Why the engine stopped for good. */
  CompletableFuture<Throwable> failure() {
    return failure;
  }

  /** How often others have asked for a piece of this member's snapshot. */
  int filePieces() {
    return filePieces.get();
  }

  CompletableFuture<Object> propose(String word) {
    return engine.propose(ByteBuffer.wrap(word.getBytes(StandardCharsets.UTF_8)));
  }

  @Override
  public void close() {
    engine.close();
    server.close();
    client.close();
  }
}
