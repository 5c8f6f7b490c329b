package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.byName;
import static io.distfs.shared.wire.Codecs.line;
import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.Codecs.list8;
import static io.distfs.shared.wire.IdCodec.BLOCK;
import static io.distfs.shared.wire.IdCodec.SERVER;

import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.maintenance.DiskRequest;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.JobRequest;
import io.distfs.shared.maintenance.MaintenanceStatus;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.maintenance.ScrubReport;
import io.distfs.shared.maintenance.ScrubRequest;
import io.distfs.shared.store.StorageUsage;
import io.distfs.shared.store.StorageUsage.OfClass;
import io.distfs.shared.store.StoreStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Bytes of the maintenance messages. Stateless. */
public final class MaintenanceCodec {
  public static final WireCodec<JobRequest> JOB_REQUEST =
      WireCodec.of("maintenance request", MaintenanceCodec::jobRequest);
  public static final WireCodec<DiskRequest> DISK_REQUEST =
      WireCodec.of("disk request", MaintenanceCodec::diskRequest);
  public static final WireCodec<JobProgress> PROGRESS =
      WireCodec.of("job progress", MaintenanceCodec::progress);
  public static final WireCodec<MaintenanceStatus> STATUS =
      WireCodec.of("maintenance status", MaintenanceCodec::status);
  public static final WireCodec<ScrubRequest> SCRUB =
      WireCodec.of("scrub request", MaintenanceCodec::scrub);
  public static final WireCodec<ScrubReport> SCRUB_REPORT =
      WireCodec.of("scrub report", MaintenanceCodec::scrubReport);

  private static final int ENTRIES_MAX = 255;

  private MaintenanceCodec() {}

  private static JobRequest jobRequest(FieldIo<JobRequest> io) {
    return new JobRequest(
        io.field(byName(Operation.class), JobRequest::operation),
        io.i64(JobRequest::id),
        io.i64(JobRequest::target));
  }

  private static DiskRequest diskRequest(FieldIo<DiskRequest> io) {
    return new DiskRequest(
        io.field(byName(DiskRequest.Action.class), DiskRequest::action),
        io.field(SERVER, DiskRequest::server),
        io.text("path", DiskRequest::path));
  }

  private static JobProgress progress(FieldIo<JobProgress> io) {
    return new JobProgress(
        io.field(byName(JobProgress.State.class), JobProgress::state),
        io.field(line("detail"), JobProgress::detail),
        io.i64(JobProgress::bytesLeft),
        io.field(MaintenanceCodec::counts, JobProgress::counts),
        io.field(list16("files", JobProgress.FILES_MAX, line("path")), JobProgress::lostFiles));
  }

  /** Keeps the sender's order, in which they are printed. */
  private static Map<String, Long> counts(FieldIo<Map<String, Long>> io) {
    var entries = list8("counts", ENTRIES_MAX, Codecs.entry(Codecs.text("field"), Codecs.I64));
    Map<String, Long> counts = new LinkedHashMap<>();
    for (var entry : io.field(entries, all -> List.copyOf(all.entrySet()))) {
      if (counts.put(entry.getKey(), entry.getValue()) != null) {
        io.rejectIfReading("field " + entry.getKey() + " comes twice");
      }
    }
    return counts;
  }

  private static MaintenanceStatus status(FieldIo<MaintenanceStatus> io) {
    var activities = list8("activities", ENTRIES_MAX, MaintenanceCodec::activity);
    return new MaintenanceStatus(
        io.field(activities, MaintenanceStatus::activities),
        io.i64(MaintenanceStatus::reclaimableBytes),
        io.hasMore(status -> status.storage().isKnown())
            ? io.field(MaintenanceCodec::usage, MaintenanceStatus::storage)
            : StorageUsage.UNKNOWN);
  }

  private static Activity activity(FieldIo<Activity> io) {
    return new Activity(
        io.text("name", Activity::name),
        io.field(line("detail"), Activity::detail),
        io.i64(Activity::bytesLeft),
        io.i64(Activity::secondsLeft),
        io.flag("problem", Activity::problem));
  }

  private static StorageUsage usage(FieldIo<StorageUsage> io) {
    return new StorageUsage(
        io.u63("inline bytes", StorageUsage::inlineBytes),
        io.field(list8("classes", ENTRIES_MAX, MaintenanceCodec::ofClass), StorageUsage::classes),
        io.field(list8("stores", ENTRIES_MAX, MaintenanceCodec::store), StorageUsage::stores));
  }

  private static OfClass ofClass(FieldIo<OfClass> io) {
    return new OfClass(
        io.text("class", OfClass::name),
        io.i64(OfClass::blocks),
        io.i64(OfClass::bytes),
        io.i64(OfClass::rawBytes));
  }

  private static StoreStatus store(FieldIo<StoreStatus> io) {
    return new StoreStatus(
        io.text("name", StoreStatus::name),
        io.text("endpoint", StoreStatus::endpoint),
        io.text("bucket", StoreStatus::bucket),
        io.text("prefix", StoreStatus::prefix),
        io.field(byName(StoreStatus.State.class), StoreStatus::state),
        io.field(line("detail"), StoreStatus::detail));
  }

  private static ScrubRequest scrub(FieldIo<ScrubRequest> io) {
    return new ScrubRequest(io.i64(ScrubRequest::id), io.i64(ScrubRequest::appliedIndex));
  }

  private static ScrubReport scrubReport(FieldIo<ScrubReport> io) {
    return new ScrubReport(
        io.flag("finished", ScrubReport::finished),
        io.i64(ScrubReport::bytesRead),
        io.i64(ScrubReport::bytesLeft),
        io.i64(ScrubReport::secondsLeft),
        io.i64(ScrubReport::damaged),
        io.i64(ScrubReport::repaired),
        io.field(list16("blocks", ScrubReport.LOST_MAX, BLOCK), ScrubReport::lost),
        io.field(line("failure"), ScrubReport::failure));
  }
}
