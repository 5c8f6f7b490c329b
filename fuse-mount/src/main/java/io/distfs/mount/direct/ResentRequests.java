package io.distfs.mount.direct;

import static io.distfs.mount.direct.KernelStructs.at;

import io.distfs.client.journal.InheritedState;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.mount.adapter.FailedLookups;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** Has the requests that a dead daemon had read delivered again, or fails them. Stateless. */
final class ResentRequests {
  /** FUSE_UNIQUE_RESEND. */
  private static final long RESENT = Long.MIN_VALUE;

  private static final long RELEASE_HANDLE = at(KernelStructs.RELEASE_IN, "fh");

  private ResentRequests() {}

  static boolean isResent(long unique) {
    return (unique & RESENT) != 0;
  }

  static long original(long unique) {
    return unique & ~RESENT;
  }

  /** Has the kernel deliver them again. */
  static void resend(Device device) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment message = arena.allocate(KernelStructs.OUT_HEADER);
      message.set(
          ValueLayout.JAVA_INT, at(KernelStructs.OUT_HEADER, "len"), (int) message.byteSize());
      message.set(
          ValueLayout.JAVA_INT, at(KernelStructs.OUT_HEADER, "error"), Opcodes.NOTIFY_RESEND);
      int refused = device.write(message, message.byteSize());
      if (refused != 0) {
        throw new FsException(
            Errno.EIO, "the kernel does not resend its requests: " + Errno.of(refused).words());
      }
    }
  }

  /**
   * Fails a recorded request, on a kernel that cannot resend it. The kernel ignores that if it has
   * its response.
   *
   * @param left the records, of which the handles go that the kernel does not have
   */
  static void fail(
      Exchange request, ShortReplies replies, InheritedState left, StateJournal journal) {
    switch (request.opcode()) {
      case 0, Opcodes.FORGET, Opcodes.BATCH_FORGET, Opcodes.INTERRUPT -> {
        return; // an unused slot, or one that takes no response
      }
      case Opcodes.RELEASE ->
          journal.remove(StateRecord.FileHandle.key(request.longAt(RELEASE_HANDLE)));
      case Opcodes.RELEASEDIR ->
          journal.remove(StateRecord.DirectoryHandle.key(request.longAt(RELEASE_HANDLE)));
      default -> {}
    }
    if (replies.send(
        request.unique(),
        request.opcode() == Opcodes.LOOKUP ? FailedLookups.UNJUDGED : Errno.EIO)) {
      left.records().stream()
          .filter(record -> isOpenedBy(record, request.unique()))
          .forEach(record -> journal.remove(record.key()));
    }
  }

  private static boolean isOpenedBy(StateRecord record, long unique) {
    return (record instanceof StateRecord.FileHandle file && file.request() == unique)
        || (record instanceof StateRecord.DirectoryHandle directory
            && directory.request() == unique);
  }
}
