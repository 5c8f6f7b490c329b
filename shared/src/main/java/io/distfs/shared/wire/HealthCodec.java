package io.distfs.shared.wire;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.health.DiskStatus;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.health.HealthReport;
import io.distfs.shared.health.MetadataDisk;
import io.distfs.shared.health.OperationTimes;
import io.distfs.shared.health.Severity;
import io.distfs.shared.health.Vitals;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.message.ServerObservation;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Bytes of the responses to {@code HEALTH} and {@code VITALS}. Decoders throw EBADMSG. Stateless.
 */
public final class HealthCodec {
  private static final int CHECKS_MAX = 128;
  private static final int CHECK_BYTES_MIN = 3 * Short.BYTES + 1;

  private static final byte WITH_DISKS = 1;
  private static final byte WITH_METADATA_DISK = 2;
  private static final byte WITH_TASKS = 3;
  private static final int TASKS_MAX = 255;
  private static final int DISKS_MAX = 255;
  private static final int DISK_BYTES_MIN = 3 * Short.BYTES + 2 * Long.BYTES;

  private static final int OBSERVATION_BYTES_MIN = 2 * Short.BYTES + 3;

  private HealthCodec() {}

  /** The most severe findings of a report. */
  public static ByteBuffer encodeReport(HealthReport report) {
    List<HealthCheck> checks = report.checks().stream().limit(CHECKS_MAX).toList();
    WireWriter writer = new WireWriter();
    writer.count8("checks", checks.size(), CHECKS_MAX);
    for (HealthCheck check : checks) {
      writer.text("code", check.code());
      writer.flag(check.severity() == Severity.CRITICAL);
      MaintenanceCodec.writeLine(writer, check.message());
      MaintenanceCodec.writeLine(writer, check.remedy());
    }
    return writer.toBuffer();
  }

  /** Reverses {@link #encodeReport}. */
  public static HealthReport decodeReport(ByteBuffer bytes) {
    return Decoding.decode("health report", bytes, HealthCodec::readReport);
  }

  static HealthReport readReport(WireReader reader) {
    return new HealthReport(
        Decoding.readAll(
            reader, reader.count8("checks", CHECKS_MAX, CHECK_BYTES_MIN), HealthCodec::readCheck));
  }

  private static HealthCheck readCheck(WireReader reader) {
    return new HealthCheck(
        reader.text("code"),
        reader.flag("critical") ? Severity.CRITICAL : Severity.WARNING,
        reader.text("message"),
        reader.text("remedy"));
  }

  /** A {@code VITALS} request for everything. A server of version 0.2.0 takes it for one of 1. */
  public static ByteBuffer encodeVitalsRequest() {
    return ByteBuffer.wrap(new byte[] {WITH_TASKS});
  }

  /** As much of the vitals as a request asks for: older decoders refuse more. */
  public static ByteBuffer encodeVitals(Vitals vitals, ByteBuffer request) {
    int wanted = request.hasRemaining() ? request.get(request.position()) : 0;
    Vitals told = wanted >= WITH_TASKS ? vitals : vitals.withTaskProblems(List.of());
    told = wanted >= WITH_METADATA_DISK ? told : told.withMetadataDisk(null);
    return encodeVitals(wanted >= WITH_DISKS ? told : told.withDisks(List.of()));
  }

  /** A server's vitals. */
  public static ByteBuffer encodeVitals(Vitals vitals) {
    WireWriter writer = new WireWriter();
    writer.i64(vitals.clockMillis());
    writer.u63("disk errors", vitals.diskErrors());
    writer.flag(vitals.isDiskSlow());
    writer.flag(vitals.isScrubOverdue());
    MetadataDisk metadata = vitals.metadataDisk();
    if (!vitals.disks().isEmpty() || metadata != null) {
      writer.count8("disks", vitals.disks().size(), DISKS_MAX);
      vitals.disks().forEach(disk -> writeDisk(writer, disk));
    }
    if (metadata != null) {
      writer.u63("free", metadata.freeBytes());
      writer.u63("total", metadata.totalBytes());
      writer.flag(metadata.isLow());
      MaintenanceCodec.writeLine(writer, metadata.damage());
      if (!vitals.times().isEmpty() || !vitals.taskProblems().isEmpty()) {
        writeTimes(writer, vitals.times());
      }
      writeTaskProblems(writer, vitals.taskProblems());
    }
    return writer.toBuffer();
  }

  /** Reverses {@link #encodeVitals}. */
  public static Vitals decodeVitals(ByteBuffer bytes) {
    return Decoding.decode(
        "vitals",
        bytes,
        reader ->
            new Vitals(
                reader.i64(),
                reader.u63("disk errors"),
                reader.flag("disk slow"),
                reader.flag("scrub overdue"),
                reader.remaining() == 0
                    ? List.of()
                    : Decoding.readAll(
                        reader,
                        reader.count8("disks", DISKS_MAX, DISK_BYTES_MIN),
                        HealthCodec::readDisk),
                reader.remaining() == 0
                    ? null
                    : new MetadataDisk(
                        reader.u63("free"),
                        reader.u63("total"),
                        reader.flag("low"),
                        reader.text("damage")),
                readTimes(reader),
                readTaskProblems(reader)));
  }

  static void writeObservations(WireWriter writer, List<ServerObservation> observations) {
    writer.count16("observations", observations.size(), 2 * ClusterMap.SERVERS_MAX);
    for (ServerObservation observation : observations) {
      IdCodec.write(writer, observation.server());
      writer.text("host", observation.host());
      writer.flag(observation.responds() != null);
      writer.flag(Boolean.TRUE.equals(observation.responds()));
      writer.count8("slow parts", observation.slowParts().size(), DISKS_MAX);
      observation.slowParts().forEach(part -> MaintenanceCodec.writeLine(writer, part));
    }
  }

  static List<ServerObservation> readObservations(WireReader reader) {
    return Decoding.readAll(
        reader,
        reader.count16("observations", 2 * ClusterMap.SERVERS_MAX, OBSERVATION_BYTES_MIN),
        HealthCodec::readObservation);
  }

  private static ServerObservation readObservation(WireReader reader) {
    ServerId server = IdCodec.readServer(reader);
    String host = reader.text("host");
    boolean polled = reader.flag("polled");
    boolean responds = reader.flag("responds");
    return new ServerObservation(
        server,
        host,
        polled ? responds : null,
        Decoding.readAll(
            reader,
            reader.count8("slow parts", DISKS_MAX, Short.BYTES),
            part -> part.text("slow part")));
  }

  private static void writeTimes(WireWriter writer, List<OperationTimes> all) {
    writer.count8("times", all.size(), DISKS_MAX);
    for (OperationTimes times : all) {
      MaintenanceCodec.writeLine(writer, times.disk());
      writer.text("operation", times.operation());
      writer.u63("count", times.count());
      writer.u63("nanoseconds", times.nanos());
    }
  }

  private static List<OperationTimes> readTimes(WireReader reader) {
    int count =
        reader.remaining() == 0
            ? 0
            : reader.count8("times", DISKS_MAX, 2 * (Short.BYTES + Long.BYTES));
    return Decoding.readAll(
        reader,
        count,
        each ->
            new OperationTimes(
                each.text("disk"),
                each.text("operation"),
                each.u63("count"),
                each.u63("nanoseconds")));
  }

  private static void writeTaskProblems(WireWriter writer, List<Activity> problems) {
    if (!problems.isEmpty()) {
      writer.count8("tasks", problems.size(), TASKS_MAX);
    }
    for (Activity problem : problems) {
      writer.text("task", problem.name());
      MaintenanceCodec.writeLine(writer, problem.detail());
    }
  }

  private static List<Activity> readTaskProblems(WireReader reader) {
    int count = reader.remaining() == 0 ? 0 : reader.count8("tasks", TASKS_MAX, 2 * Short.BYTES);
    return Decoding.readAll(
        reader, count, each -> new Activity(each.text("task"), each.text("detail"), 0, -1, true));
  }

  private static void writeDisk(WireWriter writer, DiskStatus disk) {
    MaintenanceCodec.writeLine(writer, disk.path());
    writer.text("state", disk.state().name());
    MaintenanceCodec.writeLine(writer, disk.detail());
    writer.u63("used", disk.usedBytes());
    writer.u63("total", disk.totalBytes());
  }

  private static DiskStatus readDisk(WireReader reader) {
    return new DiskStatus(
        reader.text("path"),
        MaintenanceCodec.readName(reader, DiskStatus.State.class),
        reader.text("detail"),
        reader.u63("used"),
        reader.u63("total"));
  }
}
