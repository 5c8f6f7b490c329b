package io.distfs.mount.jnr;

import io.distfs.mount.adapter.KilledCallers;
import io.distfs.mount.adapter.NodeIds;

/**
 * {@code struct fuse_in_header} and what is read of the bodies behind it ({@code linux/fuse.h}).
 *
 * <pre>
 *   0 uint32 len   4 uint32 opcode   8 uint64 unique   16 uint64 nodeid
 *  24 uint32 uid  28 uint32 gid     32 uint32 pid      36 padding   40 body
 * </pre>
 */
final class RequestHeader {
  private static final int LOOKUP = 1;
  private static final int RENAME = 12;
  private static final int FLUSH = 25;
  private static final int INTERRUPT = 36;
  private static final long OPCODE = 4;
  private static final long UNIQUE = 8;
  private static final long NODE = 16;
  private static final long PID = 32;
  private static final long BODY = 40;

  private RequestHeader() {}

  static int opcode(long request) {
    return Memory.getInt(request + OPCODE);
  }

  /**
   * Replaces the node IDs that can name the mount's root by inode numbers, for libfuse to pass on.
   */
  static void translateNodes(long request, NodeIds nodes) {
    Memory.putLong(request + NODE, nodes.inode(node(request)).value());
    if (opcode(request) == RENAME) { // its body begins with the new parent
      Memory.putLong(request + BODY, nodes.inode(Memory.getLong(request + BODY)).value());
    }
  }

  static long node(long request) {
    return Memory.getLong(request + NODE);
  }

  /** The kernel's number of the request, never given twice. */
  static long unique(long request) {
    return Memory.getLong(request + UNIQUE);
  }

  /** The thread that waits for the answer; 0 if it is in another pid namespace. */
  static int pid(long request) {
    return Memory.getInt(request + PID);
  }

  /** Whether this says that a caller got a signal. */
  static boolean isInterrupt(long request) {
    return opcode(request) == INTERRUPT;
  }

  /** What the caller wants. */
  static KilledCallers.Asks asks(long request) {
    return switch (opcode(request)) {
      case LOOKUP -> KilledCallers.Asks.FOR_A_NAME;
      case FLUSH -> KilledCallers.Asks.TO_CLOSE;
      default -> KilledCallers.Asks.ELSE;
    };
  }

  /** The request that an interrupt is about. */
  static long interrupted(long request) {
    return Memory.getLong(request + BODY);
  }
}
