package io.distfs.shared.libc;

import static io.distfs.shared.libc.OpenFlags.O_CLOEXEC;
import static io.distfs.shared.libc.OpenFlags.O_NONBLOCK;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Asks the kernel about one TCP connection over IPv4, by sock_diag(7). Stateless.
 *
 * <pre>
 *   header    length 4, type 2, flags 2, sequence 4, port 4
 *   question  family 1, protocol 1, extensions 1, pad 1, states 4, connection 48
 *   answer    family 1, state 1, timer 1, retransmits 1, connection 48,
 *             expires 4, queues 8, uid 4, inode 4, ...
 *   connection  ports 2 + 2 in the network's order, addresses 16 + 16, interface 4, cookie 8
 * </pre>
 */
public final class SocketDiag {
  private static final int AF_NETLINK = 16;
  private static final int SOCK_RAW = 3;
  private static final int NETLINK_SOCK_DIAG = 4;

  private static final short SOCK_DIAG_BY_FAMILY = 20;
  private static final short NLM_F_REQUEST = 1;
  private static final byte AF_INET = 2;
  private static final byte IPPROTO_TCP = 6;
  private static final int ANY = -1;

  private static final int HEADER_BYTES = 16;
  private static final int QUESTION_BYTES = HEADER_BYTES + 8 + 48;
  private static final int ADDRESS_BYTES = 16;
  private static final int ANSWER_BYTES_MAX = 4096;

  private static final int TYPE = 4;
  private static final int STATE = HEADER_BYTES + 1;
  private static final int UID = HEADER_BYTES + 4 + 48 + 12;
  private static final int INODE = UID + 4;
  private static final int ANSWER_BYTES = INODE + 4;

  private SocketDiag() {}

  /**
   * One end of a connection.
   *
   * @param state as in proc_net(5): 1 is established
   * @param uid whose it is; root's, too, if nobody holds it
   * @param inode 0 if no process holds it any more
   */
  public record End(int state, int uid, int inode) {}

  /** The end that has the first address; null if there is none, or the kernel cannot be asked. */
  public static @Nullable End find(InetSocketAddress own, InetSocketAddress other) {
    // The response is there as soon as the request is written.
    long socket =
        LibC.SOCKET.tryCall(AF_NETLINK, SOCK_RAW | O_NONBLOCK | O_CLOEXEC, NETLINK_SOCK_DIAG);
    if (socket < 0) {
      return null;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment message = arena.allocate(ANSWER_BYTES_MAX, Long.BYTES);
      ask(message.asByteBuffer().order(ByteOrder.nativeOrder()), own, other);
      long written = LibC.WRITE.tryCall(socket, message, QUESTION_BYTES);
      long read = LibC.READ.tryCall(socket, message, ANSWER_BYTES_MAX);
      return written == QUESTION_BYTES
          ? answer(message.asByteBuffer().order(ByteOrder.nativeOrder()), read)
          : null;
    } finally {
      FileDescriptors.close((int) socket);
    }
  }

  private static void ask(ByteBuffer to, InetSocketAddress own, InetSocketAddress other) {
    to.putInt(QUESTION_BYTES).putShort(SOCK_DIAG_BY_FAMILY).putShort(NLM_F_REQUEST);
    to.putInt(0).putInt(0);
    to.put(AF_INET).put(IPPROTO_TCP).putShort((short) 0).putInt(ANY);
    to.putShort(networkOrder(own.getPort())).putShort(networkOrder(other.getPort()));
    int addresses = to.position();
    to.put(own.getAddress().getAddress()).position(addresses + ADDRESS_BYTES);
    to.put(other.getAddress().getAddress()).position(addresses + 2 * ADDRESS_BYTES);
    to.putInt(0).putInt(ANY).putInt(ANY);
  }

  private static short networkOrder(int port) {
    return ByteOrder.nativeOrder() == ByteOrder.BIG_ENDIAN
        ? (short) port
        : Short.reverseBytes((short) port);
  }

  /** An error, such as that there is no such connection, comes as another type of message. */
  private static @Nullable End answer(ByteBuffer message, long bytes) {
    return bytes < ANSWER_BYTES || message.getShort(TYPE) != SOCK_DIAG_BY_FAMILY
        ? null
        : new End(message.get(STATE), message.getInt(UID), message.getInt(INODE));
  }
}
