package io.distfs.mount.monitor;

import io.distfs.shared.inspect.Caller;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the process of a calling thread. Stateless. */
public final class Processes {
  private static final Logger LOG = LoggerFactory.getLogger(Processes.class);
  private static final Pattern PROCESS_ID = Pattern.compile("\nTgid:\t(\\d+)");

  private Processes() {}

  /** Reads only files of /proc that do not wait for the process, as its cmdline would. */
  static Caller of(int thread) {
    if (thread == 0) {
      return Caller.UNKNOWN;
    }
    try {
      int pid = readId(thread);
      return new Caller(pid, read(pid, "comm").stripTrailing());
    } catch (IOException e) {
      LOG.trace("thread {} has ended", thread, e);
      return new Caller(thread, "");
    }
  }

  /** The process of a thread; the thread's own ID if that cannot be read. */
  public static int idOf(int thread) {
    try {
      return thread == 0 ? 0 : readId(thread);
    } catch (IOException e) {
      LOG.trace("thread {} has ended", thread, e);
      return thread;
    }
  }

  private static int readId(int thread) throws IOException {
    Matcher status = PROCESS_ID.matcher(read(thread, "status"));
    return status.find() ? Integer.parseInt(status.group(1)) : thread;
  }

  private static String read(int id, String file) throws IOException {
    return new String(Files.readAllBytes(Path.of("/proc/" + id, file)), StandardCharsets.UTF_8);
  }
}
