package io.distfs.integration.nemesis;

import io.distfs.client.vfs.ClientSettings;
import io.distfs.integration.history.Operation;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.wire.AnswerCodec;
import io.distfs.shared.wire.QueryCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Changes an extended attribute, then asks every server for it. Confined to a thread.
 *
 * <p>Real clients seldom read from a deposed leader: even one that only reads sends commands, and
 * the first redirect takes it to the new leader.
 */
final class Prober {
  private static final String FILE = "probed";
  private static final ByteString ATTRIBUTE = ByteString.of("user.version");
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration RESPONSE_MAX = Duration.ofSeconds(1);

  private final int number;
  private final Place place;
  private final Transcript record;
  private final LazySession session;
  private final InodeId file;
  private int version;

  /** Creates its file, so the cluster must be healthy. */
  Prober(int number, Place place, Transcript record) {
    this.number = number;
    this.place = place;
    this.record = record;
    this.session = new LazySession(place, "prober");
    try {
      file =
          session
              .get()
              .makeNode(place.folder(), FileName.of(FILE), NewMode.of(0100644), 0, Client.ROOT)
              .inode();
    } finally {
      session.end();
    }
  }

  void probeUntil(AtomicBoolean over) {
    try (RpcClient rpc =
        new NettyRpcClient(
            Identity.client(),
            ServerTrust.user(ClientSettings.SERVER_USER_DEFAULT),
            Place.machine(place.servers())::tls)) {
      while (!over.get()) {
        if (write(Integer.toString(version++))) {
          for (HostPort server : place.servers()) {
            record.probe(number, new Operation.Read(FILE), () -> read(rpc, server));
          }
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    } finally {
      session.end();
    }
  }

  private boolean write(String value) {
    try {
      record.call(
          number,
          new Operation.Put(FILE, value),
          () -> {
            session.get().setXattr(file, ATTRIBUTE, ByteString.of(value), 0, Client.ROOT);
            return Operation.DONE;
          });
      return true;
    } catch (FsException _) { // the transcript has judged it
      session.end();
      return false;
    }
  }

  private Optional<String> read(RpcClient rpc, HostPort server) {
    ByteBuffer query = QueryCodec.MESSAGE.encode(new Query.GetXattr(file, ATTRIBUTE));
    ByteBuffer response;
    try {
      response = rpc.ask(server, MessageKind.QUERY, query, RESPONSE_MAX);
    } catch (FsException _) { // any server may redirect, or be down
      return Optional.empty();
    }
    return AnswerCodec.MESSAGE.decode(response) instanceof Answer.Bytes(ByteString value)
        ? Optional.of(StandardCharsets.US_ASCII.decode(value.asBuffer()).toString())
        : Optional.empty();
  }
}
