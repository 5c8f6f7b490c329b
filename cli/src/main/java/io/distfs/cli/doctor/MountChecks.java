package io.distfs.cli.doctor;

import io.distfs.cli.doctor.Findings.Code;
import io.distfs.cli.place.MountControl;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Finds dead and blocked mounts, and the write mode of the others. */
record MountChecks(Findings findings) {

  private static final Duration LIMIT = Duration.ofSeconds(5);

  void mount(Path point) {
    findings.check(
        "mount " + point,
        () -> {
          // In a child process: a thread that waits for a hung daemon would keep this one from
          // exiting.
          String error = Subprocess.output(LIMIT, "stat", "-f", "-c", "", point.toString());
          if (error == null) {
            blocked(point, "no response within " + LIMIT.toSeconds() + " s");
          } else if (error.contains("not connected") || error.contains("connection abort")) {
            findings.critical(
                Code.MOUNT_DEAD,
                "the daemon of " + point + " has exited",
                "mount it again, or run 'umount -l " + point + "'");
          } else if (error.contains("Permission denied") || error.contains("No such file")) {
            throw new IOException(error.strip());
          } else if (!error.isBlank()) {
            blocked(point, error.strip());
          } else {
            writeMode(point);
          }
        });
  }

  private void writeMode(Path point) {
    String subject = "write-behind of " + point;
    try {
      findings.note(subject + " is " + MountControl.of(point).mode().text());
    } catch (IOException | FsException e) {
      findings.skip(subject, Reasons.of(e));
    }
  }

  private void blocked(Path point, String reason) {
    findings.critical(
        Code.MOUNT_BLOCKED,
        point + " does not work: " + reason,
        "run 'distfs why " + point + "' and 'distfs health'");
  }
}
