package io.distfs.mount.monitor;

import io.distfs.shared.inspect.Caller;
import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the process of a calling thread. Stateless. */
public final class Processes {
  private static final Logger LOG = LoggerFactory.getLogger(Processes.class);

  private Processes() {}

  static Caller of(int thread) {
    if (thread == 0) {
      return Caller.UNKNOWN;
    }
    try {
      int pid = ProcessFiles.of(thread).status().processId();
      return new Caller(pid, ProcessFiles.of(pid).name());
    } catch (IOException e) {
      LOG.trace("thread {} has ended", thread, e);
      return new Caller(thread, "");
    }
  }

  /** The process of a thread; the thread's own ID if that cannot be read. */
  public static int idOf(int thread) {
    try {
      return thread == 0 ? 0 : ProcessFiles.of(thread).status().processId();
    } catch (IOException e) {
      LOG.trace("thread {} has ended", thread, e);
      return thread;
    }
  }
}
