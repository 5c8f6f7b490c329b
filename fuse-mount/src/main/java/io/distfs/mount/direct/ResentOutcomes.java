package io.distfs.mount.direct;

import static io.distfs.mount.direct.KernelStructs.at;

import io.distfs.client.call.CompoundCall;
import io.distfs.client.journal.InheritedState;
import io.distfs.client.journal.ReplayRecord.Applied;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.vfs.ResumableClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.OpenFlags;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Finds out how far a dead daemon got with a request that the kernel has resent. Thread-safe. */
final class ResentOutcomes {
  private static final long WRITE_OPEN_FLAGS = at(KernelStructs.WRITE_IN, "flags");
  private static final long OPEN_FLAGS = at(KernelStructs.OPEN_IN, "flags");

  /** Null if the mount can have no successor. */
  private final @Nullable ResumableClient client;

  /** The files that had write errors under a predecessor, and the stand-in for the whole mount. */
  private final Set<InodeId> failed = ConcurrentHashMap.newKeySet();

  ResentOutcomes(@Nullable ResumableClient client) {
    this.client = client;
  }

  void inherit(InheritedState left) {
    left.all(StateRecord.Errors.class).forEach(errors -> failed.add(errors.inode()));
  }

  /**
   * The change that the request has made and must not repeat, or null if it is to be executed.
   *
   * @throws FsException EIO if its outcome is unknown
   */
  @Nullable Applied find(Exchange request) {
    if (!isRepeatable(request) || changesAttributes(request)) {
      CompoundCall.noteChange(); // the dead daemon may have sent it
    }
    if (!isFsync(request) && isRepeatable(request)) {
      return null;
    }
    if (client == null || !client.knowsAppliedRequests() || mayHaveConsumedError(request)) {
      throw unknown();
    }
    Applied applied =
        isRepeatable(request) ? null : client.applied(ResentRequests.original(request.unique()));
    // A write may only have removed the file's capabilities, which precedes its data.
    return applied != null && request.opcode() == Opcodes.WRITE && applied.inode() == null
        ? null
        : applied;
  }

  /** Whether a second execution leaves the same state, and has the same result. */
  private static boolean isRepeatable(Exchange request) {
    return switch (request.opcode()) {
      case Opcodes.CREATE,
          Opcodes.MKNOD,
          Opcodes.MKDIR,
          Opcodes.SYMLINK,
          Opcodes.LINK,
          Opcodes.UNLINK,
          Opcodes.RMDIR,
          Opcodes.RENAME,
          Opcodes.RENAME2,
          Opcodes.SETXATTR,
          Opcodes.REMOVEXATTR ->
          false;
      case Opcodes.WRITE -> !OpenFlags.has(request.intAt(WRITE_OPEN_FLAGS), OpenFlags.O_APPEND);
      default -> true; // TMPFILE too: the first file is freed with its handle
    };
  }

  private static boolean changesAttributes(Exchange request) {
    return switch (request.opcode()) {
      case Opcodes.SETATTR, Opcodes.FALLOCATE, Opcodes.IOCTL -> true;
      case Opcodes.OPEN -> OpenFlags.has(request.intAt(OPEN_FLAGS), OpenFlags.O_TRUNC);
      default -> false;
    };
  }

  private static boolean isFsync(Exchange request) {
    return switch (request.opcode()) {
      case Opcodes.FSYNC, Opcodes.FSYNCDIR -> true;
      case Opcodes.WRITE -> OpenFlags.has(request.intAt(WRITE_OPEN_FLAGS), OpenFlags.O_DSYNC);
      default -> false;
    };
  }

  /** An fsync reports each error once, and records that before its response. */
  private boolean mayHaveConsumedError(Exchange request) {
    return isFsync(request)
        && (failed.contains(StateRecord.Errors.MOUNT) || failed.contains(request.node()));
  }

  /** The same for a SYNCFS, after its execution: sync(2) has to wait, and ignores errors. */
  void reportToSyncfs(Exchange request) {
    if (ResentRequests.isResent(request.unique()) && !failed.isEmpty()) {
      throw unknown();
    }
  }

  private static FsException unknown() {
    return new FsException(Errno.EIO, "outcome unknown: the daemon died during this request");
  }
}
