package io.distfs.server.tier;

import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Rpc;
import io.distfs.shared.transport.RpcClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Sends requests to servers of the cluster. Thread-safe. */
@FunctionalInterface
public interface Orders {
  /** Yields the header of the response, or fails with an FsException. */
  CompletableFuture<ByteBuffer> call(
      ServerId server, MessageKind kind, RpcClient.Outgoing request, Duration limit);

  /** The same for a request without a payload. */
  default <Q, R> CompletableFuture<R> call(
      ServerId server, Rpc<Q, R> rpc, Q request, Duration limit) {
    return call(server, rpc.kind(), RpcClient.Outgoing.of(rpc.encodeRequest(request)), limit)
        .thenApply(rpc::decodeResponse);
  }
}
