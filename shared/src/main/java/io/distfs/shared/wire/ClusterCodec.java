package io.distfs.shared.wire;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.message.LevelPlan;
import io.distfs.shared.message.Program;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.ReportReply;
import io.distfs.shared.message.ServerObservation;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.ServerStatus;
import io.distfs.shared.message.StateSum;
import io.distfs.shared.message.StoreReport;
import io.distfs.shared.message.WaitingServer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Bytes of what servers and clients tell each other about the cluster. Stateless. */
public final class ClusterCodec {
  private static final int REPORT_BYTES = Short.BYTES + 5 * Long.BYTES;
  private static final int MEMBER_BYTES = REPORT_BYTES + Long.BYTES;

  private static final int PROGRAM = 1;
  private static final int SUM = 2;
  private static final int OPENING = 3;
  private static final int KEY = 4;
  private static final int HERE = 5;
  private static final int SESSION = 6;
  private static final int STORE = 8;
  private static final int PLAN = 1;
  private static final int AGREED = 2;
  private static final int LEVEL = 1;
  private static final int NEXT_LEVEL = 2;
  private static final int ADMIN_SOCKET = 3;
  private static final int REPAIR = 4;
  private static final int KEYED = 5;
  private static final int WAITING = 6;
  private static final int AWAITED = 7;
  private static final int SERVER_STATES = 8;
  private static final int OBSERVATIONS = 9;

  private ClusterCodec() {}

  /**
   * Asks for the cluster's state with its tagged fields; an empty message asks without, as clients
   * of the first version do, which would refuse them.
   */
  public static ByteBuffer encodeQuestion() {
    return Decoding.encode(true, WireWriter::flag);
  }

  /** The cluster's state as a message, as clients of the first version read it. */
  public static ByteBuffer encodeState(ClusterState state) {
    return Decoding.encode(state, ClusterCodec::writeState);
  }

  /**
   * The cluster's state as a message that answers a question.
   *
   * @param question the message that asked
   */
  public static ByteBuffer encodeState(ClusterState state, ByteBuffer question) {
    return question.hasRemaining()
        ? Decoding.encode(state, ClusterCodec::writeStateWithFields)
        : encodeState(state);
  }

  /**
   * The cluster's state of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not one
   */
  public static ClusterState decodeState(ByteBuffer bytes) {
    return Decoding.decode("cluster state", bytes, ClusterCodec::readState);
  }

  /** What the leader answers to a report. */
  public static ByteBuffer encodeReportReply(ReportReply reply) {
    return Decoding.encode(
        reply,
        (writer, value) -> {
          TaggedFields fields = new TaggedFields();
          LevelPlan plan = value.plan();
          if (plan != null) {
            fields.put(PLAN, field -> writePlan(field, plan));
          }
          StateSum agreed = value.agreed();
          if (agreed != null) {
            fields.put(AGREED, field -> writeSum(field, agreed));
          }
          fields.writeLast(writer);
        });
  }

  /**
   * The leader's answer of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not one
   */
  public static ReportReply decodeReportReply(ByteBuffer bytes) {
    return Decoding.decode(
        "reply to a report",
        bytes,
        reader -> {
          TaggedFields fields = TaggedFields.readLast(reader);
          return new ReportReply(
              fields.get("plan", PLAN, ClusterCodec::readPlan),
              fields.get("agreed sum", AGREED, ClusterCodec::readSum));
        });
  }

  /** A server's report as a message. */
  public static ByteBuffer encodeReport(ServerReport report) {
    return Decoding.encode(
        report,
        (writer, value) -> {
          writeReport(writer, value);
          fields(value).writeLast(writer);
        });
  }

  /**
   * The server's report of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not one
   */
  public static ServerReport decodeReport(ByteBuffer bytes) {
    return Decoding.decode(
        "server report",
        bytes,
        reader -> withFields(readReport(reader), TaggedFields.readLast(reader)));
  }

  /** The cluster map alone, as it stands in the replicated state. */
  public static ByteBuffer encodeMap(ClusterMap map) {
    return Decoding.encode(map, ClusterMapCodec::write);
  }

  /**
   * The cluster map of such bytes.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not one
   */
  public static ClusterMap decodeMap(ByteBuffer bytes) {
    return Decoding.decode("cluster map", bytes, ClusterMapCodec::read);
  }

  private static void writeState(WireWriter writer, ClusterState state) {
    ClusterMapCodec.write(writer, state.map());
    IdCodec.write(writer, state.answering());
    IdCodec.writeOrNull(writer, state.leader());
    writer.count16("reports", state.reports().size(), ClusterMap.SERVERS_MAX);
    for (ClusterState.Member member : state.reports()) {
      writeReport(writer, member.report());
      writer.u63("age", member.ageMillis());
    }
  }

  /** The fields stand behind everything else: first the answering server's, then each report's. */
  private static void writeStateWithFields(WireWriter writer, ClusterState state) {
    writeState(writer, state);
    ClusterState.Local local = state.local();
    TaggedFields fields = new TaggedFields();
    fields.put(LEVEL, field -> field.u8(local.level()));
    LevelPlan plan = local.plan();
    if (plan != null) {
      fields.put(NEXT_LEVEL, field -> writePlan(field, plan));
    }
    fields.put(ADMIN_SOCKET, field -> field.text("admin socket", local.adminSocket()));
    RepairStatus repair = local.repair();
    if (repair != null) {
      fields.put(REPAIR, field -> CopyCodec.write(field, repair));
    }
    if (!local.keyed().isEmpty()) {
      fields.put(KEYED, field -> EnrolCodec.writeServers(field, local.keyed()));
    }
    if (!local.waiting().isEmpty()) {
      fields.put(WAITING, field -> MemberCodec.writeWaiting(field, local.waiting()));
    }
    if (!local.awaited().isEmpty()) {
      fields.put(AWAITED, field -> LeaseCodec.writeAwaited(field, local.awaited()));
    }
    if (!local.servers().isEmpty()) {
      fields.put(SERVER_STATES, field -> HealingCodec.writeStatuses(field, local.servers()));
    }
    if (!local.observations().isEmpty()) {
      fields.put(OBSERVATIONS, field -> HealthCodec.writeObservations(field, local.observations()));
    }
    fields.write(writer);
    for (ClusterState.Member member : state.reports()) {
      fields(member.report()).write(writer);
    }
  }

  private static ClusterState.Local local(TaggedFields fields) {
    Integer level = fields.get("level", LEVEL, WireReader::u8);
    String socket = fields.get("admin socket", ADMIN_SOCKET, field -> field.text("admin socket"));
    List<KeyedServer> keyed = fields.get("servers with keys", KEYED, EnrolCodec::readServers);
    List<WaitingServer> waiting =
        fields.get("servers that wait", WAITING, MemberCodec::readWaiting);
    List<AwaitedMount> awaited = fields.get("awaited mounts", AWAITED, LeaseCodec::readAwaited);
    List<ServerStatus> servers =
        fields.get("server states", SERVER_STATES, HealingCodec::readStatuses);
    List<ServerObservation> observations =
        fields.get("observations", OBSERVATIONS, HealthCodec::readObservations);
    return new ClusterState.Local(
        level == null ? 0 : level,
        fields.get("next level", NEXT_LEVEL, ClusterCodec::readPlan),
        socket == null ? "" : socket,
        fields.get("repair", REPAIR, CopyCodec::readStatus),
        keyed == null ? List.of() : keyed,
        waiting == null ? List.of() : waiting,
        awaited == null ? List.of() : awaited,
        servers == null ? List.of() : servers,
        observations == null ? List.of() : observations);
  }

  private static ClusterState readState(WireReader reader) {
    ClusterMap map = ClusterMapCodec.read(reader);
    ServerId answering = IdCodec.readServer(reader);
    @Nullable ServerId leader = IdCodec.readServerOrNull(reader);
    int count = reader.count16("reports", ClusterMap.SERVERS_MAX, MEMBER_BYTES);
    List<ClusterState.Member> reports = Decoding.readAll(reader, count, ClusterCodec::readMember);
    if (reader.remaining() == 0) {
      return new ClusterState(map, answering, leader, reports);
    }
    ClusterState.Local local = local(TaggedFields.read(reader));
    List<ClusterState.Member> whole = new ArrayList<>(count);
    for (ClusterState.Member member : reports) {
      ServerReport report = withFields(member.report(), TaggedFields.read(reader));
      whole.add(new ClusterState.Member(report, member.ageMillis()));
    }
    return new ClusterState(map, answering, leader, whole, local);
  }

  private static ClusterState.Member readMember(WireReader reader) {
    return new ClusterState.Member(readReport(reader), reader.u63("age"));
  }

  private static void writeReport(WireWriter writer, ServerReport report) {
    IdCodec.write(writer, report.server());
    writer.u63("total bytes", report.totalBytes());
    writer.u63("used bytes", report.usedBytes());
    writer.u63("blocks", report.blocks());
    writer.u63("applied index", report.appliedIndex());
    writer.u63("reclaimed up to", report.reclaimedUpTo());
    writer.flag(report.diskFull());
  }

  private static ServerReport readReport(WireReader reader) {
    return new ServerReport(
        IdCodec.readServer(reader),
        reader.u63("total bytes"),
        reader.u63("used bytes"),
        reader.u63("blocks"),
        reader.u63("applied index"),
        reader.u63("reclaimed up to"),
        reader.flag("disk full"));
  }

  private static TaggedFields fields(ServerReport report) {
    TaggedFields fields = new TaggedFields();
    Program program = report.program();
    if (!program.equals(Program.FIRST)) {
      fields.put(
          PROGRAM,
          field -> {
            field.u8(program.levelHighest());
            field.text("version", program.version());
          });
    }
    StateSum sum = report.sum();
    if (sum != null) {
      fields.put(SUM, field -> writeSum(field, sum));
    }
    if (report.opening()) {
      fields.put(OPENING, field -> field.flag(true));
    }
    AccessChange.AddServer key = report.key();
    if (key != null) {
      fields.put(KEY, field -> AccessCodec.write(field, key));
    }
    HostPort here = report.here();
    if (here != null) {
      fields.put(HERE, field -> MemberCodec.write(field, here));
    }
    if (report.sessionMillis() > 0) {
      fields.put(SESSION, field -> field.u63("milliseconds", report.sessionMillis()));
    }
    StoreReport store = report.store();
    if (store != null) {
      fields.put(STORE, field -> HealingCodec.writeStore(field, store));
    }
    return fields;
  }

  private static ServerReport withFields(ServerReport plain, TaggedFields fields) {
    Program program =
        fields.get("program", PROGRAM, field -> new Program(field.u8(), field.text("version")));
    Boolean opening = fields.get("opening", OPENING, field -> field.flag("opening"));
    Long session = fields.get("session time-out", SESSION, field -> field.u63("milliseconds"));
    return plain
        .withProgram(
            program == null ? Program.FIRST : program,
            fields.get("sum", SUM, ClusterCodec::readSum))
        .withStore(fields.get("store", STORE, HealingCodec::readStore))
        .withOpening(opening != null && opening)
        .withKey(fields.get("key", KEY, AccessCodec::readAddServer))
        .withPlace(fields.get("own place", HERE, MemberCodec::readAddress))
        .withSession(session == null ? 0 : session);
  }

  private static void writeSum(WireWriter writer, StateSum sum) {
    writer.u63("index", sum.index());
    writer.i64(sum.hash());
  }

  private static StateSum readSum(WireReader reader) {
    return new StateSum(reader.u63("index"), reader.i64());
  }

  static void writePlan(WireWriter writer, LevelPlan plan) {
    writer.u8(plan.level());
    writer.u63("beginning", plan.beginsSeconds());
  }

  static LevelPlan readPlan(WireReader reader) {
    return new LevelPlan(reader.u8(), reader.u63("beginning"));
  }
}
