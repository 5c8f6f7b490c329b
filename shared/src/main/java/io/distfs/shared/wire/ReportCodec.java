package io.distfs.shared.wire;

import static io.distfs.shared.wire.ClusterMapCodec.ADDRESS;
import static io.distfs.shared.wire.IdCodec.SERVER;

import io.distfs.shared.message.Program;
import io.distfs.shared.message.ReportReply;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.StateSum;
import io.distfs.shared.message.StoreReport;

/** Bytes of {@code SERVER_REPORT}, which each server sends to the leader. Stateless. */
public final class ReportCodec {
  public static final WireCodec<ServerReport> REPORT =
      WireCodec.of("server report", ReportCodec::report);
  public static final WireCodec<ReportReply> REPLY =
      WireCodec.of("reply to a report", io -> io.taggedLast(ReportCodec::reply));

  private ReportCodec() {}

  private static ServerReport report(FieldIo<ServerReport> io) {
    ServerReport head = head(io);
    return io.taggedLast(fields -> complete(head, fields));
  }

  /** A report without its tagged fields. */
  static ServerReport head(FieldIo<ServerReport> io) {
    return new ServerReport(
        io.field(SERVER, ServerReport::server),
        io.u63("total bytes", ServerReport::totalBytes),
        io.u63("used bytes", ServerReport::usedBytes),
        io.u63("blocks", ServerReport::blocks),
        io.u63("applied index", ServerReport::appliedIndex),
        io.u63("reclaimed up to", ServerReport::reclaimedUpTo),
        io.flag("disk full", ServerReport::diskFull));
  }

  static ServerReport complete(ServerReport head, TaggedFields<ServerReport> fields) {
    Codec<Long> millis = Codecs.u63("milliseconds");
    return head.withProgram(
            fields.orElse(1, "program", ReportCodec::program, ServerReport::program, Program.FIRST),
            fields.optional(2, "sum", ReportCodec::sum, ServerReport::sum))
        .withOpening(
            fields.orElse(3, "opening", Codecs.flag("opening"), ServerReport::opening, false))
        .withKey(fields.optional(4, "key", AccessCodec::addServer, ServerReport::key))
        .withPlace(fields.optional(5, "own place", ADDRESS, ServerReport::here))
        .withSession(fields.orElse(6, "session time-out", millis, ServerReport::sessionMillis, 0L))
        .withStore(fields.optional(8, "store", ReportCodec::store, ServerReport::store));
  }

  private static Program program(FieldIo<Program> io) {
    return new Program(io.u8(Program::levelHighest), io.text("version", Program::version));
  }

  private static StateSum sum(FieldIo<StateSum> io) {
    return new StateSum(io.u63("index", StateSum::index), io.i64(StateSum::hash));
  }

  private static StoreReport store(FieldIo<StoreReport> io) {
    return new StoreReport(
        io.u63("epoch", StoreReport::epoch),
        io.text("domain", StoreReport::domain),
        io.flag("inventoried", StoreReport::inventoried),
        io.u31("uploads", StoreReport::uploads),
        io.u63("uncommitted block", StoreReport::uncommittedBlock),
        io.hasMore(report -> report.lacksDisk() || report.repairCopies() > 1)
            && io.flag("lacks a disk", StoreReport::lacksDisk),
        io.hasMore(report -> report.repairCopies() > 1)
            ? Math.max(1, io.u8(StoreReport::repairCopies))
            : 1);
  }

  private static ReportReply reply(TaggedFields<ReportReply> fields) {
    return new ReportReply(
        fields.optional(1, "plan", UpgradeCodec::plan, ReportReply::plan),
        fields.optional(2, "agreed sum", ReportCodec::sum, ReportReply::agreed));
  }
}
