package io.distfs.shared.wire;

import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.maintenance.DiskRequest;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.JobRequest;
import io.distfs.shared.maintenance.MaintenanceStatus;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.maintenance.ScrubReport;
import io.distfs.shared.maintenance.ScrubRequest;
import io.distfs.shared.store.StorageUsage;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/** Bytes of the maintenance messages. Decoders throw FsException EBADMSG. Stateless. */
public final class MaintenanceCodec {
  private static final int ENTRIES_MAX = 255;

  /** A character takes up to three bytes of UTF-8. */
  private static final int CHARACTERS_MAX = WireLimits.TEXT_BYTES_MAX / 3;

  private MaintenanceCodec() {}

  /** The request {@code MAINTAIN}. */
  public static ByteBuffer encodeRequest(JobRequest request) {
    WireWriter writer = new WireWriter();
    writer.text("operation", request.operation().name());
    writer.i64(request.id());
    writer.i64(request.target());
    return writer.toBuffer();
  }

  /** Reverses {@link #encodeRequest}. */
  public static JobRequest decodeRequest(ByteBuffer bytes) {
    return Decoding.decode(
        "maintenance request",
        bytes,
        reader -> new JobRequest(readName(reader, Operation.class), reader.i64(), reader.i64()));
  }

  /** A {@code DISK_ADMIN} request. */
  public static ByteBuffer encodeDiskRequest(DiskRequest request) {
    WireWriter writer = new WireWriter();
    writer.text("action", request.action().name());
    IdCodec.write(writer, request.server());
    writer.text("path", request.path());
    return writer.toBuffer();
  }

  /** Reverses {@link #encodeDiskRequest}. */
  public static DiskRequest decodeDiskRequest(ByteBuffer bytes) {
    return Decoding.decode(
        "disk request",
        bytes,
        reader ->
            new DiskRequest(
                readName(reader, DiskRequest.Action.class),
                IdCodec.readServer(reader),
                reader.text("path")));
  }

  /** The response to {@code MAINTAIN} and {@code DISK_ADMIN}. */
  public static ByteBuffer encodeProgress(JobProgress progress) {
    WireWriter writer = new WireWriter();
    writer.text("state", progress.state().name());
    writeLine(writer, progress.detail());
    writer.i64(progress.bytesLeft());
    writer.count8("counts", progress.counts().size(), ENTRIES_MAX);
    progress
        .counts()
        .forEach(
            (field, count) -> {
              writer.text("field", field);
              writer.i64(count);
            });
    writer.count16("files", progress.lostFiles().size(), JobProgress.FILES_MAX);
    Decoding.writeAll(writer, progress.lostFiles(), MaintenanceCodec::writeLine);
    return writer.toBuffer();
  }

  /** Reverses {@link #encodeProgress}. */
  public static JobProgress decodeProgress(ByteBuffer bytes) {
    return Decoding.decode(
        "job progress",
        bytes,
        reader ->
            new JobProgress(
                readName(reader, JobProgress.State.class),
                reader.text("detail"),
                reader.i64(),
                readCounts(reader),
                Decoding.readAll(
                    reader,
                    reader.count16("files", JobProgress.FILES_MAX, Short.BYTES),
                    each -> each.text("path"))));
  }

  private static Map<String, Long> readCounts(WireReader reader) {
    Map<String, Long> counts = new LinkedHashMap<>();
    for (int left = reader.count8("counts", ENTRIES_MAX, Long.BYTES); left > 0; left--) {
      String field = reader.text("field");
      if (counts.put(field, reader.i64()) != null) {
        throw reader.invalid("field " + field + " comes twice", null);
      }
    }
    return counts;
  }

  /**
   * The request {@code ACTIVITIES}. Its one byte asks for {@link StorageUsage}; older leaders
   * ignore it.
   */
  public static ByteBuffer encodeStatusRequest() {
    return ByteBuffer.wrap(new byte[] {1});
  }

  /** The response to {@code ACTIVITIES}. */
  public static ByteBuffer encodeStatus(MaintenanceStatus status) {
    WireWriter writer = new WireWriter();
    writer.count8("activities", status.activities().size(), ENTRIES_MAX);
    for (Activity activity : status.activities()) {
      writer.text("name", activity.name());
      writeLine(writer, activity.detail());
      writer.i64(activity.bytesLeft());
      writer.i64(activity.secondsLeft());
      writer.flag(activity.problem());
    }
    writer.i64(status.reclaimableBytes());
    if (status.storage().isKnown()) {
      write(writer, status.storage());
    }
    return writer.toBuffer();
  }

  /** Reverses {@link #encodeStatus}. */
  public static MaintenanceStatus decodeStatus(ByteBuffer bytes) {
    return Decoding.decode(
        "maintenance status",
        bytes,
        reader ->
            new MaintenanceStatus(
                Decoding.readAll(
                    reader,
                    reader.count8("activities", ENTRIES_MAX, Long.BYTES),
                    MaintenanceCodec::readActivity),
                reader.i64(),
                reader.remaining() == 0 ? StorageUsage.UNKNOWN : readUsage(reader)));
  }

  /** The request {@code SCRUB}. */
  public static ByteBuffer encodeScrub(ScrubRequest request) {
    WireWriter writer = new WireWriter();
    writer.i64(request.id());
    writer.i64(request.appliedIndex());
    return writer.toBuffer();
  }

  /** Reverses {@link #encodeScrub}. */
  public static ScrubRequest decodeScrub(ByteBuffer bytes) {
    return Decoding.decode(
        "scrub request", bytes, reader -> new ScrubRequest(reader.i64(), reader.i64()));
  }

  /** The response to {@code SCRUB}. */
  public static ByteBuffer encodeScrubReport(ScrubReport report) {
    WireWriter writer = new WireWriter();
    writer.flag(report.finished());
    writer.i64(report.bytesRead());
    writer.i64(report.bytesLeft());
    writer.i64(report.secondsLeft());
    writer.i64(report.damaged());
    writer.i64(report.repaired());
    writer.count16("blocks", report.lost().size(), ScrubReport.LOST_MAX);
    report.lost().forEach(block -> IdCodec.write(writer, block));
    writeLine(writer, report.failure());
    return writer.toBuffer();
  }

  /** Reverses {@link #encodeScrubReport}. */
  public static ScrubReport decodeScrubReport(ByteBuffer bytes) {
    return Decoding.decode(
        "scrub report",
        bytes,
        reader ->
            new ScrubReport(
                reader.flag("finished"),
                reader.i64(),
                reader.i64(),
                reader.i64(),
                reader.i64(),
                reader.i64(),
                Decoding.readAll(
                    reader,
                    reader.count16("blocks", ScrubReport.LOST_MAX, Long.BYTES),
                    IdCodec::readBlock),
                reader.text("failure")));
  }

  private static void write(WireWriter writer, StorageUsage usage) {
    writer.u63("inline bytes", usage.inlineBytes());
    writer.count8("classes", usage.classes().size(), ENTRIES_MAX);
    for (StorageUsage.OfClass each : usage.classes()) {
      writer.text("class", each.name());
      writer.i64(each.blocks());
      writer.i64(each.bytes());
      writer.i64(each.rawBytes());
    }
    writer.count8("stores", usage.stores().size(), ENTRIES_MAX);
    Decoding.writeAll(writer, usage.stores(), StoreCodec::write);
  }

  private static StorageUsage readUsage(WireReader reader) {
    return new StorageUsage(
        reader.u63("inline bytes"),
        Decoding.readAll(
            reader,
            reader.count8("classes", ENTRIES_MAX, Long.BYTES),
            each ->
                new StorageUsage.OfClass(each.text("class"), each.i64(), each.i64(), each.i64())),
        Decoding.readAll(
            reader, reader.count8("stores", ENTRIES_MAX, Long.BYTES), StoreCodec::readStatus));
  }

  private static Activity readActivity(WireReader reader) {
    return new Activity(
        reader.text("name"),
        reader.text("detail"),
        reader.i64(),
        reader.i64(),
        reader.flag("problem"));
  }

  /** A text for people is cut rather than refused. */
  static void writeLine(WireWriter writer, String text) {
    writer.text("line", text.substring(0, Math.min(text.length(), CHARACTERS_MAX)));
  }

  static <E extends Enum<E>> E readName(WireReader reader, Class<E> type) {
    String name = reader.text(type.getSimpleName());
    try {
      return Enum.valueOf(type, name);
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want a known " + type.getSimpleName() + ", have " + name, e);
    }
  }
}
