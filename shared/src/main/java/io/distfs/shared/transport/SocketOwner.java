package io.distfs.shared.transport;

import io.distfs.shared.libc.SocketDiag;
import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which account of this machine holds the other end of a TCP connection. Thread-safe; reads files.
 *
 * <p>The first ones are looked up in the kernel's tables of proc_net(5). Each look takes it 20 ms
 * on a machine with much memory, whose table is large, even if hardly anybody is connected: a
 * server that starts on a busy machine did nothing else. So whoever goes on asks for the one
 * connection, which is a thousand times faster; to get ready for it costs 150 ms.
 *
 * <pre>
 *   sl  local_address rem_address   st tx_queue:rx_queue tr:tm->when retrnsmt   uid  timeout inode
 *   12: 0100007F:C034 0100007F:1CE8 01 00000000:00000000 00:00000000 00000000  1000        0 31337 ...
 * </pre>
 */
final class SocketOwner {
  /**
   * Those of this network namespace: IPv6 with IPv4 mapped into it, where Java's sockets are, and
   * IPv4.
   */
  private static final List<Path> TABLES =
      List.of(ProcessFiles.own("net/tcp6"), ProcessFiles.own("net/tcp"));

  private static final int LOCAL = 1;
  private static final int REMOTE = 2;
  private static final int STATE = 3;
  private static final int UID = 7;
  private static final int INODE = 9;

  /** ESTABLISHED, and FIN_WAIT1 and 2: an HTTP client may close its half after the request. */
  private static final Set<Integer> CONNECTED = Set.of(1, 4, 5);

  private static final int LOOKS_INTO_TABLES = 8;

  private static final AtomicInteger LOOKS = new AtomicInteger();

  /** A table is not read at one moment: a line may be passed over while others come and go. */
  private static final int READS_MAX = 10;

  private SocketOwner() {}

  /**
   * The uid of the process at the other end; null if there is none (any more). Two looks must
   * agree: a socket that is closed while it is looked at shows as root's.
   *
   * @param there the other end's address
   * @param here this end's, which is still open
   */
  static @Nullable Integer uid(InetSocketAddress there, InetSocketAddress here) throws IOException {
    boolean isOften =
        LOOKS.getAndUpdate(looks -> Math.min(looks + 1, LOOKS_INTO_TABLES)) == LOOKS_INTO_TABLES;
    return isOften && canAsk(here, there) ? asked(there, here) : inTables(there, here);
  }

  /** Not every kernel tells, and of IPv6 nobody has asked yet: then it does not know this end. */
  static boolean canAsk(InetSocketAddress here, InetSocketAddress there) {
    return here.getAddress() instanceof Inet4Address
        && there.getAddress() instanceof Inet4Address
        && SocketDiag.find(here, there) != null;
  }

  static @Nullable Integer asked(InetSocketAddress there, InetSocketAddress here) {
    Integer before = holder(there, here);
    return before != null && before.equals(holder(there, here)) ? before : null;
  }

  private static @Nullable Integer holder(InetSocketAddress there, InetSocketAddress here) {
    SocketDiag.End end = SocketDiag.find(there, here);
    return end == null || !CONNECTED.contains(end.state()) || end.inode() == 0 ? null : end.uid();
  }

  static @Nullable Integer inTables(InetSocketAddress there, InetSocketAddress here)
      throws IOException {
    Integer before = null;
    for (int read = 0; read < READS_MAX; read++) {
      Integer now = read(there, here);
      if (now != null && now.equals(before)) {
        return now;
      }
      before = now;
    }
    return null;
  }

  private static @Nullable Integer read(InetSocketAddress there, InetSocketAddress here)
      throws IOException {
    String ports = String.format(":%04X [0-9A-F]+:%04X ", there.getPort(), here.getPort());
    Pattern pattern = Pattern.compile(ports);
    for (Path table : TABLES) {
      if (!Files.exists(table)) {
        continue; // a kernel without IPv6
      }
      try (Stream<String> lines = Files.lines(table)) {
        Integer uid =
            lines
                .filter(line -> pattern.matcher(line).find())
                .map(line -> line.strip().split("\\s+"))
                .filter(fields -> isOf(fields, there, here))
                .map(fields -> Integer.parseUnsignedInt(fields[UID]))
                .findFirst()
                .orElse(null);
        if (uid != null) {
          return uid;
        }
      }
    }
    return null;
  }

  /** A socket that nobody holds open any more has no inode, and shows as root's. */
  private static boolean isOf(String[] fields, InetSocketAddress there, InetSocketAddress here) {
    return CONNECTED.contains(Integer.parseInt(fields[STATE], 16))
        && !fields[INODE].equals("0")
        && address(fields[LOCAL]).equals(there.getAddress())
        && address(fields[REMOTE]).equals(here.getAddress());
  }

  /** Groups of four bytes, each written as a number of this machine's byte order. */
  private static InetAddress address(String field) {
    byte[] words = HexFormat.of().parseHex(field, 0, field.indexOf(':'));
    ByteBuffer from = ByteBuffer.wrap(words).order(ByteOrder.BIG_ENDIAN);
    ByteBuffer to = ByteBuffer.allocate(words.length).order(ByteOrder.nativeOrder());
    while (from.hasRemaining()) {
      to.putInt(from.getInt());
    }
    try {
      return InetAddress.getByAddress(to.array());
    } catch (UnknownHostException e) {
      throw new IllegalStateException("address of " + words.length + " bytes in " + TABLES, e);
    }
  }
}
