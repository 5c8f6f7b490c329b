package io.distfs.mount.jnr;

import io.distfs.client.vfs.Vfs;
import io.distfs.mount.adapter.FlagIoctls;
import io.distfs.mount.pagecache.KernelFiles;
import io.distfs.shared.id.InodeId;

/** ioctl(2): those for inode flags. Thread-safe. */
final class IoctlOperations {
  private final Vfs vfs;
  private final Replies replies;
  private final Callers callers;
  private final KernelFiles kernel;

  IoctlOperations(Vfs vfs, Replies replies, Callers callers, KernelFiles kernel) {
    this.vfs = vfs;
    this.replies = replies;
    this.callers = callers;
    this.kernel = kernel;
  }

  void register(OperationTable table) {
    table.set(Operation.IOCTL, this::carryOut);
  }

  private void carryOut(
      long request,
      long inode,
      long command,
      long argument,
      long fileInfo,
      long flags,
      long input,
      long inputBytes,
      long outputBytes) {
    replies.answering(
        request,
        "ioctl",
        () -> {
          InodeId node = new InodeId(inode);
          int[] answer =
              FlagIoctls.carryOut(
                  vfs,
                  node,
                  (int) command,
                  word -> Memory.getInt(input + (long) word * Integer.BYTES),
                  callers.of(request));
          if (answer.length == 0) {
            kernel.attributesChanged(node); // ctime, of which the kernel does not think
          }
          replies.ioctl(request, answer);
        });
  }
}
