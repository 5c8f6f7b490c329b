package io.distfs.server.tier;

import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.MessageKind;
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
}
