package io.distfs.server;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.LeasedOutcome;
import io.distfs.shared.message.LeasedQuery;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Recalled;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.CommandCodec;
import io.distfs.shared.wire.LeaseCodec;
import io.distfs.shared.wire.RecallCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/** A session that takes leases, as a mount does, and gives them back when it is told to. */
public final class LeasingClient implements AutoCloseable {
  private static final long PAUSE_NANOS = Duration.ofMillis(20).toNanos();

  private final List<HostPort> servers;
  private final TestClient client;
  private final TestClient listener;
  private final SessionId session;

  /** Inodes of recalls, in the order in which they came; one that is asked again comes twice. */
  final Queue<InodeId> recalled = new ConcurrentLinkedQueue<>();

  private volatile boolean givesBack = true;
  private volatile boolean closed;
  private Generation generation = Generation.NONE;

  LeasingClient(List<HostPort> servers, Supplier<RpcClient> transports) {
    this.servers = servers;
    this.client = new TestClient(servers, transports.get());
    this.listener = new TestClient(servers, transports.get());
    this.session = client.open();
    keepAlive();
    Thread _ =
        Scheduler.current()
            .start(ThreadKind.VIRTUAL, "recalls of session " + session, this::listen);
  }

  public SessionId session() {
    return session;
  }

  public TestClient plain() {
    return client;
  }

  /** From now on it keeps what it is to give back, or does not. */
  public void givesBack(boolean willing) {
    givesBack = willing;
  }

  public LeasedKeepAlive.Reply keepAlive() {
    LeasedKeepAlive sign =
        new LeasedKeepAlive(session, generation, 0, false, KeepAlive.NO_POSITION, false, false);
    LeasedKeepAlive.Reply reply =
        LeaseCodec.KEEP_ALIVE_REPLY.decode(
            client.callLeader(MessageKind.LEASED_KEEP_ALIVE, LeaseCodec.KEEP_ALIVE.encode(sign)));
    generation = reply.generation();
    return reply;
  }

  public LeasedQuery.Reply query(Query query) {
    return query(generation, query);
  }

  public LeasedQuery.Reply query(Generation sureOf, Query query) {
    ByteBuffer message = LeaseCodec.QUERY.encode(new LeasedQuery(session, sureOf, query));
    return LeaseCodec.ANSWER.decode(client.callLeader(MessageKind.LEASED_QUERY, message));
  }

  public LeasedOutcome mutate(Mutation mutation) {
    ByteBuffer message = CommandCodec.encode(client.next(mutation));
    return LeaseCodec.OUTCOME.decode(client.callLeader(MessageKind.LEASED_MUTATE, message));
  }

  public void await(List<AwaitLease.Wanted> wanted) {
    ByteBuffer message = RecallCodec.AWAIT_LEASE.encode(new AwaitLease(session, wanted));
    client.callLeader(MessageKind.AWAIT_LEASE, message);
  }

  private void listen() {
    while (!closed) {
      for (HostPort server : servers) {
        try {
          ByteBuffer question = RecallCodec.AWAIT.encode(new AwaitRecall(session));
          ByteBuffer reply = call(server, MessageKind.AWAIT_RECALL, question);
          giveBack(server, RecallCodec.RECALLS.decode(reply).recalls());
        } catch (NotLeaderException | FsException e) {
          Scheduler.current().parkNanos(PAUSE_NANOS); // another one leads, or none now
        }
      }
    }
  }

  private void giveBack(HostPort leader, List<AwaitRecall.Recall> recalls) {
    recalls.forEach(recall -> recalled.add(recall.inode()));
    if (givesBack && !recalls.isEmpty()) {
      List<Recalled.Done> done =
          recalls.stream().map(recall -> new Recalled.Done(recall.number(), 0)).toList();
      call(leader, MessageKind.RECALLED, RecallCodec.RECALLED.encode(new Recalled(session, done)));
    }
  }

  private ByteBuffer call(HostPort server, MessageKind kind, ByteBuffer message) {
    return listener.call(server, Lane.CONTROL, kind, RpcClient.Outgoing.of(message)).header();
  }

  @Override
  public void close() {
    closed = true;
    client.close();
    listener.close();
  }
}
