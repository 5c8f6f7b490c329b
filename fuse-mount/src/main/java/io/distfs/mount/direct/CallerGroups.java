package io.distfs.mount.direct;

import io.distfs.shared.fs.Credentials;
import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The supplementary groups of a process, from {@code /proc/PID/status} (proc_pid_status(5)): the
 * protocol does not carry them. That costs as much as a whole request, so it is done only where the
 * server judges by them. Stateless.
 */
final class CallerGroups {
  private static final Logger LOG = LoggerFactory.getLogger(CallerGroups.class);

  /** No ID of a user or group. */
  private static final int NOBODY = -1;

  private static final Credentials UNKNOWN = new Credentials(NOBODY, NOBODY, List.of());

  private CallerGroups() {}

  /**
   * None where the process is gone or in another pid namespace: fewer rights are the safe answer.
   */
  static List<Integer> of(int pid) {
    return whole(pid).groups();
  }

  /** A caller who is known by its groups only. */
  static Credentials unnamed(int pid) {
    Credentials caller = whole(pid);
    return new Credentials(NOBODY, caller.gid(), caller.groups());
  }

  /** The filesystem IDs of a thread, with its groups; those of nobody if it cannot be seen. */
  static Credentials whole(int pid) {
    try {
      return pid == 0 ? UNKNOWN : ProcessFiles.of(pid).status().credentials();
    } catch (IOException e) {
      LOG.debug("groups of process {} cannot be read", pid, e);
      return UNKNOWN;
    }
  }
}
