package io.distfs.mount.adapter;

import io.distfs.shared.id.InodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a page fault from read(2). FUSE sends the same request for both, but an error kills the
 * first caller with SIGBUS and is an ordinary result for the second. See proc_pid_syscall(5).
 */
final class BlockedCaller {
  private static final Logger LOG = LoggerFactory.getLogger(BlockedCaller.class);

  /** Every system call that reads a file has its descriptor first, except sendfile(2): second. */
  private static final int DESCRIPTOR_ARGUMENTS = 2;

  private BlockedCaller() {}

  /**
   * False only if the thread has ended, or is in a system call on a descriptor of that file.
   *
   * @param thread 0 if it is in another pid namespace
   */
  static boolean mayBeFaulting(int thread, InodeId inode) {
    if (thread == 0) {
      return true;
    }
    Path task = Path.of("/proc", Integer.toString(thread));
    try {
      // "NUMBER ARGUMENTS... SP PC" in a system call, "-1 SP PC" outside one, or "running"
      String[] fields = Files.readString(task.resolve("syscall")).strip().split(" ", -1);
      for (int i = 1; i <= DESCRIPTOR_ARGUMENTS && i < fields.length; i++) {
        long argument = Long.parseUnsignedLong(fields[i].substring("0x".length()), 16);
        Path descriptor = task.resolve("fdinfo/" + argument);
        if (Files.exists(descriptor)
            && Files.readAllLines(descriptor)
                .contains("ino:\t" + Long.toUnsignedString(inode.value()))) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      LOG.debug("thread {} cannot be inspected: {}", thread, e.toString());
      return Files.exists(task);
    }
  }
}
