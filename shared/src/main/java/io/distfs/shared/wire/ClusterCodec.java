package io.distfs.shared.wire;

import static io.distfs.shared.wire.ClusterMapCodec.ADDRESS;
import static io.distfs.shared.wire.IdCodec.SERVER;
import static java.util.Objects.requireNonNullElse;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.ClusterState.Local;
import io.distfs.shared.message.ClusterState.Member;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.ServerStatus;
import io.distfs.shared.message.WaitingServer;
import java.util.ArrayList;
import java.util.List;

/** Bytes of {@code CLUSTER}, which returns the cluster's state. Stateless. */
public final class ClusterCodec {
  /** Servers up to 0.4.0 omit the tagged fields unless the request has a byte. */
  public static final WireCodec<Empty> REQUEST = WireCodec.constant((byte) 1);

  public static final WireCodec<ClusterState> STATE =
      WireCodec.of("cluster state", ClusterCodec::state);

  private ClusterCodec() {}

  /** The tagged fields come last: those of the responding server, then those of each report. */
  private static ClusterState state(FieldIo<ClusterState> io) {
    ClusterMap map = io.field(ClusterMapCodec.MAP, ClusterState::map);
    ServerId answering = io.field(SERVER, ClusterState::answering);
    ServerId leader = IdCodec.serverOrNull(io, ClusterState::leader);
    List<Member> heads =
        io.field(ClusterMapCodec.perServer("reports", ClusterCodec::member), ClusterState::reports);
    Local local = io.tagged(fields -> local(fields.part(ClusterState::local)));
    return new ClusterState(
        map, answering, leader, io.extendEach(heads, ClusterCodec::complete), local);
  }

  private static Member member(FieldIo<Member> io) {
    return new Member(
        io.field(ReportCodec::head, Member::report), io.u63("age", Member::ageMillis));
  }

  private static Member complete(FieldIo<Member> io, Member head) {
    ServerReport report =
        io.tagged(fields -> ReportCodec.complete(head.report(), fields.part(Member::report)));
    return new Member(report, head.ageMillis());
  }

  private static Local local(TaggedFields<Local> fields) {
    Integer level = fields.optional(1, "level", Codecs.U8, Local::level);
    String socket =
        fields.optional(3, "admin socket", Codecs.text("admin socket"), Local::adminSocket);
    var waiting = ClusterMapCodec.perServer("servers that wait", ClusterCodec::waiting);
    var states = Codec.of(ClusterCodec::writeStatuses, ClusterCodec::readStatuses);
    return new Local(
        requireNonNullElse(level, 0),
        fields.optional(2, "next level", UpgradeCodec::plan, Local::plan),
        requireNonNullElse(socket, ""),
        fields.optional(4, "repair", ClusterCodec::repair, Local::repair),
        fields.orElse(5, "servers with keys", EnrolCodec.SERVERS, Local::keyed, List.of()),
        fields.orElse(6, "servers that wait", waiting, Local::waiting, List.of()),
        fields.orElse(7, "awaited mounts", AwaitedMountCodec.MOUNTS, Local::awaited, List.of()),
        fields.orElse(8, "server states", states, Local::servers, List.of()),
        fields.orElse(9, "observations", HealthCodec.OBSERVATIONS, Local::observations, List.of()));
  }

  private static RepairStatus repair(FieldIo<RepairStatus> io) {
    return new RepairStatus(
        io.u63("blocks without a copy", RepairStatus::withoutCopy),
        io.u63("blocks with one copy", RepairStatus::withOneCopy),
        io.u63("blocks with fewer copies", RepairStatus::withFewerCopies),
        io.u63("bytes to copy", RepairStatus::bytesToCopy),
        io.u63("bytes a second", RepairStatus::bytesPerSecond));
  }

  private static WaitingServer waiting(FieldIo<WaitingServer> io) {
    return new WaitingServer(
        io.field(SERVER, WaitingServer::server),
        io.field(ADDRESS, WaitingServer::address),
        IdCodec.serverOrNull(io, WaitingServer::replaces),
        WaitingServer.Reason.of(io.u8(server -> server.reason().number())));
  }

  static void writeStatuses(WireWriter writer, List<ServerStatus> statuses) {
    writer.count16("server states", statuses.size(), ClusterMap.SERVERS_MAX);
    for (ServerStatus status : statuses) {
      IdCodec.write(writer, status.server());
      writer.u8(status.state().number());
      writer.flag(status.voter());
    }
  }

  /**
   * Omits servers in a state of a later version: mounts read this message too, and must not fail.
   */
  static List<ServerStatus> readStatuses(WireReader reader) {
    List<ServerStatus> statuses = new ArrayList<>();
    for (int left = reader.count16("server states", ClusterMap.SERVERS_MAX, 1); left > 0; left--) {
      ServerId server = IdCodec.readServer(reader);
      ServerStatus.State state = ServerStatus.State.of(reader.u8());
      boolean voter = reader.flag("voter");
      if (state != null) {
        statuses.add(new ServerStatus(server, state, voter));
      }
    }
    return statuses;
  }
}
