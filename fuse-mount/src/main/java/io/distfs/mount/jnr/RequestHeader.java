package io.distfs.mount.jnr;

import io.distfs.mount.adapter.DirectoryNodes;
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
  private static final int FORGET = 2;
  private static final int RENAME = 12;
  private static final int FLUSH = 25;
  private static final int INTERRUPT = 36;
  private static final int BATCH_FORGET = 42;
  private static final long OPCODE = 4;
  private static final long UNIQUE = 8;
  private static final long NODE = 16;
  private static final long PID = 32;
  private static final long BODY = 40;

  private RequestHeader() {}

  static int opcode(long request) {
    return Memory.getInt(request + OPCODE);
  }

  /** Replaces the node IDs that can name a directory by inode numbers, for libfuse to pass on. */
  static void translateNodes(long request, NodeIds nodes) {
    Memory.putLong(request + NODE, nodes.inode(node(request)).value());
    if (opcode(request) == RENAME) {
      Memory.putLong(request + BODY, nodes.inode(newParent(request)).value());
    }
  }

  /** The target directory of a rename, with which its body begins; 0 for other requests. */
  static long newParent(long request) {
    return opcode(request) == RENAME ? Memory.getLong(request + BODY) : 0;
  }

  /** FORGET has a count. BATCH_FORGET has 8 bytes, then pairs of node ID and count. */
  static void passOnForgets(long request, int bytes, DirectoryNodes nodes) {
    if (opcode(request) == FORGET) {
      nodes.forgotten(node(request), Memory.getLong(request + BODY));
    } else if (opcode(request) == BATCH_FORGET) {
      for (long at = BODY + Long.BYTES; at + 2 * Long.BYTES <= bytes; at += 2 * Long.BYTES) {
        nodes.forgotten(Memory.getLong(request + at), Memory.getLong(request + at + Long.BYTES));
      }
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
