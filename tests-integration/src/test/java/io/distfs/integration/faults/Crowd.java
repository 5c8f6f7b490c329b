package io.distfs.integration.faults;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.EnrolRequest;
import io.distfs.shared.transport.ClientTls;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.RawTls;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.wire.EnrolCodec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;

/**
 * A program that is the strangers of {@link StrangersIT}, until its standard input ends. It prints
 * a line for each refusal: the kind, and the milliseconds until then. A thread that is let in ends
 * with an error.
 */
final class Crowd {
  /** As many as a server takes from one address. */
  private static final int FROM_EACH_ADDRESS = 16;

  private static final Duration WAIT_MAX = Duration.ofSeconds(40);

  /** From one try to the next: as long as a silent one is borne, so that no place stays free. */
  private static final Duration PERIOD = Duration.ofSeconds(5);

  /** What a stranger does. */
  enum Kind {
    SILENT,
    HALF_A_FRAME,
    OLD_TOKEN,
    MOUNT_AS_SERVER
  }

  /** One try; false if it did not get as far as the refusal that it is about. */
  private interface Visit {
    boolean isRefused() throws IOException;
  }

  private Crowd() {}

  /**
   * Calls on servers.
   *
   * @param arguments the servers, with commas; then either the addresses to be silent from, with
   *     commas, or three files: for a key of its own, of a token that has ended, of a mount's key
   */
  public static void main(String[] arguments) throws IOException, GeneralSecurityException {
    for (String name : arguments[0].split(",", -1)) {
      HostPort server = new HostPort(name, HostPort.DEFAULT_PORT);
      if (arguments.length == 2) {
        for (String from : arguments[1].split(",", -1)) {
          for (int i = 0; i < FROM_EACH_ADDRESS; i++) {
            repeat(Kind.SILENT, () -> staySilent(server, from));
          }
        }
      } else {
        NodeKey own = NodeKey.loadOrMake(Path.of(arguments[1]));
        Token token = Token.parse(Files.readString(Path.of(arguments[2])).strip());
        talk(server, own, token, NodeKey.load(Path.of(arguments[3])));
      }
    }
    byte[] _ = System.in.readAllBytes();
    System.exit(0);
  }

  private static void talk(HostPort server, NodeKey own, Token token, NodeKey mounts)
      throws IOException, GeneralSecurityException {
    SSLContext context = RawTls.context(own);
    repeat(Kind.HALF_A_FRAME, () -> sendHalfAFrame(server, context));
    EnrolRequest request = EnrolRequest.of(token, "stranger").ofKey(own.id());
    NettyRpcClient stranger = client(own);
    repeat(
        Kind.OLD_TOKEN,
        () ->
            answer(stranger, server, MessageKind.ENROLL, EnrolCodec.REQUEST.encode(request))
                .contains("creates a new one"));
    NettyRpcClient mount = client(mounts);
    repeat(
        Kind.MOUNT_AS_SERVER,
        () ->
            answer(mount, server, MessageKind.RAFT, ByteBuffer.allocate(0))
                .contains("not permitted with the key of a mount"));
  }

  private static NettyRpcClient client(NodeKey key) {
    return new NettyRpcClient(
        Identity.tool(), ServerTrust.own(), null, new ClientTls(key, _ -> true));
  }

  private static String answer(
      NettyRpcClient rpc, HostPort server, MessageKind kind, ByteBuffer header) {
    try {
      var _ = rpc.ask(server, kind, header, WAIT_MAX);
    } catch (FsException | NotLeaderException e) {
      return e.toString();
    }
    throw new AssertionError(server + " took " + kind);
  }

  private static boolean staySilent(HostPort server, String from) throws IOException {
    try (Socket socket = new Socket(server.host(), server.port(), InetAddress.ofLiteral(from), 0)) {
      socket.setSoTimeout((int) WAIT_MAX.toMillis());
      int _ = RawTls.readToEnd(socket);
      return true;
    }
  }

  private static boolean sendHalfAFrame(HostPort server, SSLContext context) throws IOException {
    try (Socket socket = context.getSocketFactory().createSocket(server.host(), server.port())) {
      socket.setSoTimeout((int) WAIT_MAX.toMillis());
      RawTls.sendHalfAFrame(socket);
      return RawTls.readToEnd(socket) > 0;
    }
  }

  private static void repeat(Kind kind, Visit visit) {
    Thread.startVirtualThread(
        () -> {
          while (true) {
            long began = System.nanoTime();
            if (hasWaited(visit)) {
              System.out.println(kind + " " + (System.nanoTime() - began) / 1_000_000);
            }
            LockSupport.parkNanos(began + PERIOD.toNanos() - System.nanoTime());
          }
        });
  }

  private static boolean hasWaited(Visit visit) {
    try {
      return visit.isRefused();
    } catch (SocketTimeoutException _) { // its time tells
      return true;
    } catch (IOException _) { // no place, or that server is down
      return false;
    }
  }
}
