package io.distfs.mount.point;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A small process beside a mount's own, for the case that this one is killed. A thread of it that
 * waits in the kernel for a page outlives kill -9, since the answer would have to come from its own
 * process, and everybody who uses the mount waits with it for ever. Such a process shows itself by
 * its first thread, which is a zombie: then the kernel is told to end the connection, and that
 * frees all. Thread-safe.
 *
 * <p>It ends when the mount does, or the mount's process: it reads from a pipe that closes then. No
 * signal ends it, as a service manager sends the same one to all processes of a mount that still
 * has to save what was written.
 */
public final class KillWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KillWatch.class);

  /** The launcher is bash already. It starts nothing: a look each second costs some 0.2 ms. */
  private static final String SCRIPT =
      """
      trap '' HUP INT QUIT TERM
      exec 3> "$2" # of this connection: a later one may get the same number
      until read -rt 1 || (($? <= 128)); do
        read -r state < "/proc/$1/task/$1/stat" || exit
        if [[ ${state##*) } == Z* ]]; then echo 1 >&3; exit; fi
      done
      """;

  /** Shown by ps; another name than the mount's, for those who count or signal mounts by theirs. */
  private static final String NAME = "distfs-kill-watch";

  /** None where the kernel cannot be told. */
  private final @Nullable Process process;

  private KillWatch(@Nullable Process process) {
    this.process = process;
  }

  /**
   * Watches over this process, if the kernel can be told.
   *
   * @param device the mount's, as {@code major:minor}; null if it is not known
   */
  public static KillWatch of(@Nullable String device) {
    if (device != null) {
      try {
        Path abort = FuseConnections.abort(connection(device));
        return watch(ProcessHandle.current().pid(), abort);
      } catch (IOException e) {
        LOG.info(
            "no kill watchdog, so programs may hang if this mount is killed: {}", e.toString());
      }
    }
    return new KillWatch(null);
  }

  /** A connection is named by the kernel's internal device number, which has 20 minor bits. */
  static String connection(String device) {
    String[] numbers = device.split(":", 2);
    return Long.toString((Long.parseLong(numbers[0]) << 20) | Long.parseLong(numbers[1]));
  }

  /** Watches over a process, and writes to the file when it was killed and cannot end. */
  static KillWatch watch(long pid, Path abort) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            "setsid", // signals to the process group that started the mount must not reach it
            "bash",
            "-c",
            "exec -a " + NAME + " \"$BASH\" -s \"$@\"",
            NAME,
            Long.toString(pid),
            abort.toString());
    builder.environment().keySet().retainAll(List.of("PATH"));
    Process process =
        builder
            .directory(Path.of("/").toFile()) // where the mount was started may be unmounted later
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    OutputStream script = process.getOutputStream(); // stays open
    script.write(SCRIPT.getBytes(StandardCharsets.UTF_8));
    script.flush();
    return new KillWatch(process);
  }

  /** The process. */
  ProcessHandle handle() {
    return Objects.requireNonNull(process).toHandle();
  }

  @Override
  public void close() {
    try {
      if (process != null) {
        process.getOutputStream().close();
      }
    } catch (IOException e) {
      LOG.debug("it has ended by itself", e);
    }
  }
}
