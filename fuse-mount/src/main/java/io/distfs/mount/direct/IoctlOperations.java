package io.distfs.mount.direct;

import static io.distfs.mount.direct.KernelStructs.IOCTL_IN;
import static io.distfs.mount.direct.KernelStructs.IOCTL_OUT;
import static io.distfs.mount.direct.KernelStructs.at;

import io.distfs.client.vfs.Vfs;
import io.distfs.mount.adapter.FlagIoctls;
import io.distfs.mount.pagecache.KernelFiles;
import io.distfs.shared.id.InodeId;

/** ioctl(2): those for inode flags. Thread-safe. */
final class IoctlOperations {
  private static final long COMMAND = at(IOCTL_IN, "cmd");

  private final Vfs vfs;
  private final KernelFiles kernel;

  IoctlOperations(Vfs vfs, KernelFiles kernel) {
    this.vfs = vfs;
    this.kernel = kernel;
  }

  void carryOut(Exchange exchange) {
    InodeId inode = exchange.node();
    int[] answer =
        FlagIoctls.carryOut(
            vfs,
            inode,
            exchange.intAt(COMMAND),
            word -> exchange.intAt(IOCTL_IN.byteSize() + (long) word * Integer.BYTES),
            exchange.caller());
    if (answer.length == 0) {
      kernel.attributesChanged(inode); // ctime, of which the kernel does not think
    }
    long bytes = IOCTL_OUT.byteSize();
    exchange.body().clear(0, bytes);
    for (int word : answer) {
      exchange.body().putInt(bytes, word);
      bytes += Integer.BYTES;
    }
    boolean _ = exchange.reply(bytes);
  }
}
