package io.distfs.cli.view;

import io.distfs.shared.health.DiskStatus;
import io.distfs.shared.inspect.DiskSurvey;

/** The output of {@code distfs disks}. Immutable. */
public record DiskTable(DiskSurvey survey) {
  /** For people. */
  public String text() {
    TextTable table = new TextTable("SERVER", "PATH", "STATE", "USED", "TOTAL", "DETAIL");
    survey
        .disks()
        .forEach(
            (server, disks) -> {
              for (DiskStatus disk : disks) {
                table.row(
                    server.toString(),
                    disk.path(),
                    disk.state() == DiskStatus.State.OK && survey.isSlow(server, disk)
                        ? "slow"
                        : disk.state().word(),
                    size(disk, disk.usedBytes()),
                    size(disk, disk.totalBytes()),
                    disk.detail());
              }
            });
    return table.render();
  }

  private static String size(DiskStatus disk, long bytes) {
    return disk.state() == DiskStatus.State.MISSING ? "-" : Units.bytes(bytes);
  }
}
