package io.distfs.shared;

import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The short name that {@code top}, {@code ps} and {@code systemctl status} show of a process, which
 * is that of the file executed, {@code java}, until somebody gives another. Stateless.
 */
public final class ProcessName {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessName.class);

  /** See proc_pid_comm(5). */
  private static final Path OWN = ProcessFiles.own("comm");

  private ProcessName() {}

  /**
   * Names this process. A system that does not allow it keeps the old name: nothing else hangs on
   * it.
   *
   * @param name the kernel keeps the first 15 bytes
   */
  public static void set(String name) {
    try {
      Files.writeString(OWN, name, StandardCharsets.US_ASCII);
    } catch (IOException e) {
      LOG.debug("the process keeps its name: {}", e.toString());
    }
  }
}
