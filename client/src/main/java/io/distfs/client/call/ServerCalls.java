package io.distfs.client.call;

import io.distfs.client.uplink.Uplink;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.message.AwaitLock;
import io.distfs.shared.message.BlockAbandon;
import io.distfs.shared.message.BlockBatch;
import io.distfs.shared.message.BlockLocate;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.VectorRead;
import io.distfs.shared.message.WithdrawLock;
import io.distfs.shared.transport.Payload;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Every call a client makes to a server, with typed messages. Thread-safe; no call blocks, each
 * future ends once its call has made no progress for its deadline. Failures are {@link
 * io.distfs.shared.error.FsException} or {@link io.distfs.shared.transport.NotLeaderException}, as
 * {@link io.distfs.shared.transport.RpcClient} says. Calls of the same kind of lane to one server
 * arrive in order while its connection lives.
 */
public interface ServerCalls extends MetaCalls, LeaseCalls, AutoCloseable {
  /** A sign of life of a session. */
  CompletableFuture<KeepAlive.Reply> keepAlive(HostPort to, KeepAlive message, Duration deadline);

  /** Waits for a lock; the answer comes late. */
  CompletableFuture<AwaitLock.Verdict> awaitLock(HostPort to, AwaitLock message, Duration deadline);

  /** Waits for a lock no more. */
  CompletableFuture<Void> withdrawLock(HostPort to, WithdrawLock message, Duration deadline);

  /** The cluster as that server sees it. */
  CompletableFuture<ClusterState> cluster(HostPort to, Duration deadline);

  /** One piece of a block but not its last; takes over the data. */
  CompletableFuture<Void> sendPiece(HostPort to, BlockPiece piece, Payload data, Duration deadline);

  /** The last piece of a block; takes over the data. */
  CompletableFuture<BlockPiece.Reply> sendLastPiece(
      HostPort to, BlockPiece piece, Payload data, Duration deadline);

  /** Small blocks for one chain, with a reply for each; takes over the data. */
  CompletableFuture<List<BlockPiece.Reply>> sendBatch(
      HostPort to, BlockBatch batch, Payload data, Duration deadline);

  /** A range of a block; the caller closes the payload. */
  CompletableFuture<BlockBytes> readBlock(HostPort to, BlockRead read, Duration deadline);

  /** Several ranges; the caller closes the payload. */
  CompletableFuture<VectorBytes> readVector(HostPort to, VectorRead read, Duration deadline);

  /** Where blocks lie on that server's disk, for a client of the same machine. */
  CompletableFuture<BlockLocate.Reply> locateBlocks(
      HostPort to, BlockLocate message, Duration deadline);

  /** Gives up a block no command will name. */
  CompletableFuture<Void> abandonBlock(HostPort to, BlockAbandon message, Duration deadline);

  /** Whether a server accepts connections, even if it has not responded yet. */
  boolean acceptsConnections(HostPort server);

  /** Whether the first attempt to connect to a server has no outcome yet. */
  boolean isConnecting(HostPort server);

  /** Makes the next calls connect, also to servers that were just unreachable. */
  void resetBackoff();

  /** The measurements of the uploads among these calls. */
  Uplink uplink();

  @Override
  void close();

  /** Bytes of a block with what is needed to verify them. The receiver closes the payload. */
  record BlockBytes(BlockRead.Reply reply, Payload payload) {}

  /** As {@link BlockBytes}, for several ranges. */
  record VectorBytes(VectorRead.Reply reply, Payload payload) {}
}
