package io.distfs.cli.command;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.health.ClusterSummary;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.MaintenanceStatus;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.Program;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.transport.AdminSocket;
import io.distfs.shared.transport.FreePort;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.transport.TransportServer;
import io.distfs.shared.wire.ClusterCodec;
import io.distfs.shared.wire.MaintenanceCodec;
import io.distfs.shared.wire.SummaryCodec;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Server 1 of a cluster of three. It goes through a script of states, one for each {@code CLUSTER}
 * request, and stays in the last. Thread-safe.
 */
final class ScriptedServer implements AutoCloseable {
  static final ServerId SELF = new ServerId(1);
  static final int LEVEL = FeatureLevel.SCALE;

  private final HostPort address = FreePort.next();
  private final ClusterMap map;
  private final Path socketPath;
  private final TransportServer transport;
  private final AdminSocket socket;
  private final Queue<ClusterState> script = new ConcurrentLinkedQueue<>();
  private final Map<MessageKind, Supplier<ByteBuffer>> responses = new ConcurrentHashMap<>();
  private volatile ClusterState now;

  /** What a command returned and printed. */
  record Result(int status, String text) {}

  ScriptedServer(Path directory) {
    List<ServerInfo> servers =
        List.of(server(1, address), server(2, FreePort.next()), server(3, FreePort.next()));
    map = new ClusterMap(new ClusterId(new UUID(1, 2)), 1, Timestamp.EPOCH, 3, servers);
    socketPath = directory.resolve("admin");
    now = leaderless();
    respond(MessageKind.CLUSTER, () -> ClusterCodec.STATE.encode(advance()));
    respond(MessageKind.HEALTH, () -> healthOf(now));
    respond(
        MessageKind.ACTIVITIES, () -> MaintenanceCodec.STATUS.encode(MaintenanceStatus.UNKNOWN));
    Map<MessageKind, RequestHandler> handlers = new EnumMap<>(MessageKind.class);
    Stream.of(MessageKind.values())
        .forEach(
            kind -> handlers.put(kind, (request, responder) -> serve(kind, request, responder)));
    Identity identity = Identity.server(map.cluster(), SELF);
    transport = TransportServer.bind(TransportServer.Settings.of(address), identity, handlers);
    socket = AdminSocket.bind(socketPath, identity, handlers);
  }

  private static ServerInfo server(int id, HostPort address) {
    return new ServerInfo(new ServerId(id), new UUID(0, id), address, 100, "");
  }

  private void serve(MessageKind kind, Request request, Responder responder) {
    request.payload().close();
    try {
      responder.reply(
          Objects.requireNonNull(responses.get(kind), kind.name()).get(), Payload.empty());
    } catch (FsException e) {
      responder.fail(e.errno(), e.detail());
    }
  }

  private ClusterState advance() {
    now = Objects.requireNonNullElse(script.poll(), now);
    return now;
  }

  static ByteBuffer healthOf(ClusterState state) {
    return SummaryCodec.SUMMARY.encode(ClusterSummary.of(state, List.of()));
  }

  /** Adds states to the script. */
  void then(ClusterState... states) {
    script.addAll(List.of(states));
  }

  /** Sets the response to a kind of request; it may throw FsException. */
  void respond(MessageKind kind, Supplier<ByteBuffer> response) {
    responses.put(kind, response);
  }

  ClusterState leaderless() {
    return new ClusterState(map, SELF, null, List.of(), local(LEVEL));
  }

  /** This server leads, and the report of server 3 has that age. */
  ClusterState leading(int level, long ageMillisOfThird) {
    List<ClusterState.Member> reports = new ArrayList<>();
    for (ServerInfo server : map.servers()) {
      ServerReport report =
          new ServerReport(server.id(), 1, 0, 0, 5, 0, false)
              .withProgram(new Program(level, "0.4.0"), null);
      reports.add(new ClusterState.Member(report, server.id().value() == 3 ? ageMillisOfThird : 0));
    }
    return new ClusterState(map, SELF, SELF, reports, local(level));
  }

  ClusterState healthy() {
    return leading(LEVEL, 0);
  }

  ClusterState withoutThird() {
    ClusterMap smaller =
        new ClusterMap(map.cluster(), 2, Timestamp.EPOCH, 2, map.servers().subList(0, 2));
    return new ClusterState(smaller, SELF, SELF, healthy().reports().subList(0, 2), local(LEVEL));
  }

  private ClusterState.Local local(int level) {
    return new ClusterState.Local(
        level, null, socketPath.toString(), new RepairStatus(0, 0, 0, 0, 0));
  }

  /** Runs a command against this server. */
  Result distfs(String command) {
    String[] words = (command + " --servers " + address).split(" ", -1);
    StringWriter text = new StringWriter();
    PrintWriter writer = new PrintWriter(text, true);
    int status = DistfsMain.commandLine(words).setOut(writer).setErr(writer).execute(words);
    return new Result(status, text.toString());
  }

  @Override
  public void close() {
    socket.close();
    transport.close();
  }
}
