package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.byName;
import static io.distfs.shared.wire.Codecs.line;
import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.Codecs.list8;
import static io.distfs.shared.wire.IdCodec.SERVER;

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
import java.util.List;

/** Bytes of health findings, and of {@code VITALS}. Stateless. */
public final class HealthCodec {
  /** The most severe findings of a report. */
  public static final WireCodec<HealthReport> REPORT =
      WireCodec.of("health report", HealthCodec::report);

  /** Servers of 0.4.0 send all of the vitals only for this byte. */
  public static final WireCodec<Empty> VITALS_REQUEST = WireCodec.constant((byte) 3);

  public static final WireCodec<Vitals> VITALS = WireCodec.of("vitals", HealthCodec::vitals);

  static final Codec<List<ServerObservation>> OBSERVATIONS =
      list16("observations", 2 * ClusterMap.SERVERS_MAX, HealthCodec::observation);

  private static final int CHECKS_MAX = 128;
  private static final int TASKS_MAX = 255;
  private static final int DISKS_MAX = 255;

  private HealthCodec() {}

  static HealthReport report(FieldIo<HealthReport> io) {
    return new HealthReport(
        io.field(
            list8("checks", CHECKS_MAX, HealthCodec::check),
            report -> report.checks().stream().limit(CHECKS_MAX).toList()));
  }

  private static HealthCheck check(FieldIo<HealthCheck> io) {
    String code = io.text("code", HealthCheck::code);
    boolean isCritical = io.flag("critical", check -> check.severity() == Severity.CRITICAL);
    return new HealthCheck(
        code,
        isCritical ? Severity.CRITICAL : Severity.WARNING,
        io.field(line("message"), HealthCheck::message),
        io.field(line("remedy"), HealthCheck::remedy));
  }

  /** Empty parts at the end are omitted. Times and tasks are sent only behind a metadata disk. */
  private static Vitals vitals(FieldIo<Vitals> io) {
    return new Vitals(
        io.i64(Vitals::clockMillis),
        io.u63("disk errors", Vitals::diskErrors),
        io.flag("disk slow", Vitals::isDiskSlow),
        io.flag("scrub overdue", Vitals::isScrubOverdue),
        io.hasMore(vitals -> !vitals.disks().isEmpty() || vitals.metadataDisk() != null)
            ? io.field(list8("disks", DISKS_MAX, HealthCodec::disk), Vitals::disks)
            : List.of(),
        io.hasMore(vitals -> vitals.metadataDisk() != null)
            ? io.present(HealthCodec::metadataDisk, Vitals::metadataDisk)
            : null,
        io.hasMore(vitals -> sendsTasks(vitals) || sendsTimes(vitals))
            ? io.field(list8("times", DISKS_MAX, HealthCodec::times), Vitals::times)
            : List.of(),
        io.hasMore(HealthCodec::sendsTasks)
            ? io.field(list8("tasks", TASKS_MAX, HealthCodec::taskProblem), Vitals::taskProblems)
            : List.of());
  }

  private static boolean sendsTimes(Vitals vitals) {
    return vitals.metadataDisk() != null && !vitals.times().isEmpty();
  }

  private static boolean sendsTasks(Vitals vitals) {
    return vitals.metadataDisk() != null && !vitals.taskProblems().isEmpty();
  }

  private static DiskStatus disk(FieldIo<DiskStatus> io) {
    return new DiskStatus(
        io.field(line("path"), DiskStatus::path),
        io.field(byName(DiskStatus.State.class), DiskStatus::state),
        io.field(line("detail"), DiskStatus::detail),
        io.u63("used", DiskStatus::usedBytes),
        io.u63("total", DiskStatus::totalBytes));
  }

  private static MetadataDisk metadataDisk(FieldIo<MetadataDisk> io) {
    return new MetadataDisk(
        io.u63("free", MetadataDisk::freeBytes),
        io.u63("total", MetadataDisk::totalBytes),
        io.flag("low", MetadataDisk::isLow),
        io.field(line("damage"), MetadataDisk::damage));
  }

  private static OperationTimes times(FieldIo<OperationTimes> io) {
    return new OperationTimes(
        io.field(line("disk"), OperationTimes::disk),
        io.text("operation", OperationTimes::operation),
        io.u63("count", OperationTimes::count),
        io.u63("nanoseconds", OperationTimes::nanos));
  }

  private static Activity taskProblem(FieldIo<Activity> io) {
    return new Activity(
        io.text("task", Activity::name), io.field(line("detail"), Activity::detail), 0, -1, true);
  }

  private static ServerObservation observation(FieldIo<ServerObservation> io) {
    ServerId server = io.field(SERVER, ServerObservation::server);
    String host = io.text("host", ServerObservation::host);
    boolean polled = io.flag("polled", seen -> seen.responds() != null);
    boolean responds = io.flag("responds", seen -> Boolean.TRUE.equals(seen.responds()));
    List<String> slowParts =
        io.field(list8("slow parts", DISKS_MAX, line("slow part")), ServerObservation::slowParts);
    return new ServerObservation(server, host, polled ? responds : null, slowParts);
  }
}
