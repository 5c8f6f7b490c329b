package io.distfs.shared.wire;

import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.maintenance.BlockBuild;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.JobRequest;
import io.distfs.shared.maintenance.MaintenanceStatus;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.maintenance.ScrubReport;
import io.distfs.shared.maintenance.ScrubRequest;
import io.distfs.shared.store.StorageUsage;
import java.util.List;

/** The messages of maintenance commands, compaction and scrub. */
final class MaintenanceSamples {
  private MaintenanceSamples() {}

  static List<Sample<?>> all() {
    BlockId old = new BlockId(7);
    return List.of(
        new Sample<>(
            "maintenance/request",
            new JobRequest(Operation.SCRUB, 5, 2),
            MaintenanceCodec.JOB_REQUEST),
        new Sample<>(
            "maintenance/progress",
            JobProgress.running("x", 9).with("damaged", 3).withLostFiles(List.of("/a")),
            MaintenanceCodec.PROGRESS),
        new Sample<>(
            "maintenance/status",
            new MaintenanceStatus(
                List.of(new Activity("scrub", "x", 9, -1, false)), 4096, StorageUsage.UNKNOWN),
            MaintenanceCodec.STATUS),
        new Sample<>("maintenance/scrub", new ScrubRequest(5, 77), MaintenanceCodec.SCRUB),
        new Sample<>(
            "maintenance/scrub-report",
            new ScrubReport(false, 8, 9, 4, 3, 2, List.of(old), "x"),
            MaintenanceCodec.SCRUB_REPORT),
        new Sample<>(
            "maintenance/build",
            new BlockBuild(
                new BlockId(9),
                new InodeId(34),
                List.of(new Extent(65_536, 4096, old, 8192)),
                List.of(new BlockInfo(old, 16_384, 0x1234_5678, List.of(new ServerId(2)), 1))),
            RepackCodec.order(ByteString.EMPTY)),
        new Sample<>(
            "maintenance/build-reply",
            new BlockBuild.Built(0x1234_5678, BlockEncoding.PLAIN),
            RepackCodec.BUILT));
  }
}
