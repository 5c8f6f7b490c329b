package io.distfs.mount.direct;

import io.distfs.shared.id.InodeId;
import java.util.function.Predicate;

/**
 * Who may use a mount, where that is not for the kernel to say: with {@code allow_root} the kernel
 * lets everybody in, and only the owner of the mount and the superuser are meant. Immutable.
 *
 * @param ownerOnly whether others are refused
 * @param owner the uid of who mounted
 */
record UserFilter(boolean ownerOnly, int owner) {
  /**
   * Whether a request may be carried out.
   *
   * @param isOpen whether somebody has opened an inode: its attributes are for all who have the
   *     descriptor, by which libraries look at a folder before they list it
   */
  boolean admits(Exchange exchange, Predicate<InodeId> isOpen) {
    if (!ownerOnly) {
      return true;
    }
    int uid = exchange.uid();
    return uid == 0
        || uid == owner
        || switch (exchange.opcode()) {
          // On behalf of the kernel, whoever runs, or through a descriptor, which may be inherited:
          // where only the owner is let in at all, the kernel lets these pass too.
          case Opcodes.READ,
              Opcodes.WRITE,
              Opcodes.FSYNC,
              Opcodes.SYNCFS,
              Opcodes.FALLOCATE,
              Opcodes.LSEEK,
              Opcodes.COPY_FILE_RANGE,
              Opcodes.COPY_FILE_RANGE_64,
              Opcodes.GETLK,
              Opcodes.SETLK,
              Opcodes.SETLKW,
              Opcodes.RELEASE,
              Opcodes.READDIR,
              Opcodes.READDIRPLUS,
              Opcodes.FSYNCDIR,
              Opcodes.RELEASEDIR,
              Opcodes.FLUSH,
              Opcodes.FORGET,
              Opcodes.BATCH_FORGET,
              Opcodes.INTERRUPT,
              Opcodes.DESTROY ->
              true;
          case Opcodes.GETATTR, Opcodes.STATX -> isOpen.test(exchange.node());
          default -> false;
        };
  }
}
