package io.distfs.mount.direct;

import io.distfs.mount.adapter.ProcReads;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes that somebody else than the superuser may make by a capability (capabilities(7)): in a
 * user namespace of its own, as rootless containers have, or as a service with ambient ones.
 *
 * <p>The kernel has judged, by default_permissions, but by attributes that may be out of date; the
 * servers judge again, and know only users. What they refuse is judged here as the kernel's {@code
 * capable_wrt_inode_uidgid} does, by the attributes as they are now, and is then asked for in the
 * superuser's name. Stateless.
 */
final class CapableCaller {
  static final long CHOWN = 1;
  private static final long DAC_OVERRIDE = 1L << 1;
  private static final long DAC_READ_SEARCH = 1L << 2;
  static final long FOWNER = 1L << 3;
  static final long FSETID = 1L << 4;
  static final long SYS_ADMIN = 1L << 21;
  static final long SETFCAP = 1L << 31;

  private static final Logger LOG = LoggerFactory.getLogger(CapableCaller.class);

  /** Long, because a busy machine must not cost an administrator any rights. */
  private static final Duration LINK_LIMIT = Duration.ofSeconds(5);

  private CapableCaller() {}

  /**
   * Makes a change.
   *
   * @param caller in whose name it is asked for first
   * @param needed the capabilities that would permit it
   * @param inodes whose owners and groups the caller's user namespace has to know
   */
  static <T> T change(
      Exchange exchange,
      Credentials caller,
      long needed,
      Supplier<List<Attributes>> inodes,
      Function<Credentials, T> change) {
    try {
      return change.apply(caller);
    } catch (FsException e) {
      if (e.errno() != Errno.EPERM
          || caller.isRoot()
          || exchange.hasMapping()
          || !has(exchange.pid(), needed, inodes)) {
        throw e;
      }
      return change.apply(Credentials.ROOT);
    }
  }

  /** As {@link #change}, for what answers nothing. */
  static void carryOut(
      Exchange exchange,
      Credentials caller,
      long needed,
      Supplier<List<Attributes>> inodes,
      Consumer<Credentials> change) {
    Credentials _ =
        change(
            exchange,
            caller,
            needed,
            inodes,
            who -> {
              change.accept(who);
              return who;
            });
  }

  /** Whether a caller has these capabilities, in a user namespace that knows these inodes. */
  static boolean has(int pid, long needed, Supplier<List<Attributes>> inodes) {
    if (pid == 0) {
      return false; // in another pid namespace, where it cannot be seen
    }
    ProcessFiles process = ProcessFiles.of(pid);
    try {
      if ((process.status().capabilities() & needed) != needed) {
        return false;
      }
      ProcessFiles.IdMap users = process.users();
      ProcessFiles.IdMap groups = process.groups();
      return inodes.get().stream()
          .allMatch(inode -> users.contains(inode.uid()) && groups.contains(inode.gid()));
    } catch (IOException e) {
      LOG.debug("capabilities of process {} cannot be read", pid, e);
      return false;
    }
  }

  /** Whether a caller is known to have no capability that overrides permission bits. */
  static boolean isBoundByMode(int pid) {
    try {
      return pid != 0
          && (ProcessFiles.of(pid).status().capabilities() & (DAC_OVERRIDE | DAC_READ_SEARCH)) == 0;
    } catch (IOException e) {
      LOG.debug("capabilities of process {} cannot be read", pid, e);
      return false;
    }
  }

  /** Whether a caller has CAP_SYS_ADMIN over the whole machine, not in a container's namespace. */
  static boolean isAdministrator(int pid) {
    return has(pid, SYS_ADMIN, List::of)
        && ProcReads.within(
            LINK_LIMIT,
            ProcessFiles.of(pid),
            files -> files.link("ns/user").equals(ProcessFiles.ownNamespace("user")),
            false);
  }
}
