package io.distfs.integration.harness;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The processes of mounts that a test has started by a script, and knows no id of. */
public final class MountProcesses {
  private static final Duration END_MAX = Duration.ofMinutes(2);

  private MountProcesses() {}

  /**
   * Returns when none has its log in this folder any more. A mount outlives its umount, and would
   * write there while the folder is removed.
   */
  public static void awaitEnd(Path folder) {
    await()
        .atMost(END_MAX)
        .until(() -> ProcessHandle.allProcesses().noneMatch(each -> logsTo(each, folder)));
  }

  /**
   * Whether a daemon has exited. Unlike {@link ProcessHandle#isAlive}, this does not wait for init
   * to reap it, which in a container can take seconds.
   */
  static boolean hasExited(ProcessHandle daemon) {
    try {
      String status = Files.readString(Path.of("/proc/" + daemon.pid() + "/status"));
      // The first thread is a zombie while the others still hold the files.
      return (status.contains("State:\tZ") && status.contains("Threads:\t1\n"))
          || !daemon.isAlive();
    } catch (IOException e) {
      if (daemon.isAlive()) {
        throw new UncheckedIOException(e);
      }
      return true;
    }
  }

  private static boolean logsTo(ProcessHandle process, Path folder) {
    String line = process.info().commandLine().orElse("");
    return line.contains("log-file=" + folder + "/") || line.contains("log-file " + folder + "/");
  }
}
