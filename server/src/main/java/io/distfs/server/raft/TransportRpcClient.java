package io.distfs.server.raft;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Reply;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** JRaft's way out, over our transport. Thread-safe once initialised. */
final class TransportRpcClient implements RpcClient {
  private @Nullable EngineOptions options;

  /** Followers that were last sent more than a short message. */
  private final Set<Endpoint> lagging = ConcurrentHashMap.newKeySet();

  private final PeerLog peers = new PeerLog(System::nanoTime);

  @Override
  public boolean init(RpcOptions given) {
    if (!(given instanceof EngineOptions engine)) {
      throw new IllegalStateException("JRaft hands " + given.getClass() + " to its RPC client");
    }
    options = engine;
    return true;
  }

  /** The connections are the transport's, which outlives the engine. */
  @Override
  public void shutdown() {}

  /**
   * Always true: our transport connects when needed and fails at once when it cannot, while JRaft
   * would wait for a connection holding the node's lock.
   */
  @Override
  public boolean checkConnection(Endpoint endpoint) {
    return true;
  }

  @Override
  public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
    return true;
  }

  /** Nothing to close: the lane belongs to the transport. */
  @Override
  public void closeConnection(Endpoint endpoint) {}

  /** Nothing to register: replicators are never stopped for want of a connection. */
  @Override
  public void registerConnectEventListener(ReplicatorGroup replicatorGroup) {}

  @Override
  public Object invokeSync(
      Endpoint endpoint, Object request, @Nullable InvokeContext context, long timeoutMillis)
      throws InterruptedException, RemotingException {
    try {
      return ReplyDelivery.decoded(
          Futures.get(send(endpoint, request, timeoutMillis), ReplyDelivery::failure));
    } catch (FsException e) {
      throw ReplyDelivery.failure(e);
    }
  }

  @Override
  public void invokeAsync(
      Endpoint endpoint,
      Object request,
      @Nullable InvokeContext context,
      InvokeCallback callback,
      long timeoutMillis) {
    ReplyDelivery delivery = new ReplyDelivery(callback, inPlace(endpoint, request));
    GroupThreads.sendingTo(endpoint);
    var _ =
        engine()
            .hooks()
            .replies()
            .pass(send(endpoint, request, timeoutMillis))
            .whenComplete(delivery);
    delivery.sent();
  }

  /**
   * Whether the reply may be worked on where it arrives. The reply to an entry makes JRaft read and
   * send what comes next: much of it, if the follower lags.
   */
  private BooleanSupplier inPlace(Endpoint endpoint, Object request) {
    if (!(request instanceof AppendEntriesRequest append)) {
      return () -> false;
    }
    boolean isShort = ShortAppend.is(append);
    if (!isShort) {
      lagging.add(endpoint);
    } else if (!ShortAppend.isHeartbeat(append)) {
      lagging.remove(endpoint);
    }
    return () -> isShort && !lagging.contains(endpoint);
  }

  /** A heartbeat that waited behind large entries on a slow link would cause an election. */
  private static Lane lane(Object request) {
    return request instanceof AppendEntriesRequest append && ShortAppend.isHeartbeat(append)
        ? Lane.RAFT_EXPRESS
        : Lane.RAFT;
  }

  private EngineOptions engine() {
    EngineOptions engine = options;
    if (engine == null) {
      throw new IllegalStateException("RPC before init");
    }
    return engine;
  }

  private CompletableFuture<Reply> send(Endpoint endpoint, Object request, long timeoutMillis) {
    EngineOptions engine = engine();
    if (engine.disk().hangs()) {
      return CompletableFuture.failedFuture(
          new FsException(
              Errno.EIO,
              "the disk under the Raft log is stalled; pausing heartbeats so that another"
                  + " server is elected"));
    }
    try {
      HostPort address = engine.address(endpoint);
      LogPins pins = engine.hooks().pins();
      pins.sending(endpoint, request);
      if (request instanceof AppendEntriesRequest append) {
        engine.hooks().votes().leaderCommitted(append.getCommittedIndex());
      }
      return engine
          .transport()
          .call(
              address,
              lane(request),
              MessageKind.RAFT,
              RaftMessageCodec.encode(request),
              Duration.ofMillis(timeoutMillis))
          .whenComplete(
              (reply, failure) -> {
                peers.ended(address, failure);
                if (failure == null) {
                  pins.responded(endpoint, request);
                  requireOwnVote(request, reply);
                } else {
                  pins.failed(endpoint, request);
                }
              });
    } catch (RuntimeException | Error e) { // JRaft counts on an answer to each message
      return CompletableFuture.failedFuture(e);
    }
  }

  /** The pre-vote is sent anyway, because it tells the peers where this log ends. */
  private void requireOwnVote(Object request, Reply reply) {
    if (request instanceof RequestVoteRequest vote
        && vote.getPreVote()
        && !engine().hooks().votes().mayWin(vote)) {
      reply.payload().close();
      throw new FsException(Errno.EAGAIN, "another server may have a newer log");
    }
  }
}
