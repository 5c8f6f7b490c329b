package io.distfs.server.raft;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.google.protobuf.Message;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.RpcClient;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that another server has opened for copying. Calls block; for one thread.
 *
 * @param reader the number by which that server knows it
 * @param isCancelled polled during each wait, which then ends with EINTR
 */
public record RemoteSnapshot(
    RpcClient rpc, HostPort server, long reader, BooleanSupplier isCancelled) {
  /**
   * Fits into a socket's default receive buffer. A larger chunk can keep the window of a slow relay
   * closed until the sender takes the connection for dead, and each attempt fails the same way.
   */
  private static final int CHUNK_BYTES = 128 << 10;

  private static final Duration STALL_MAX = Duration.ofSeconds(10);
  private static final long CANCEL_POLL_MILLIS = 100;

  /** The server verifies the snapshot before it responds, which may take minutes. */
  SnapshotListing listing() throws IOException {
    return new SnapshotListing(
        LocalSnapshotPbMeta.parseFrom(chunk(request(SnapshotListing.FILE, 0)).getData()));
  }

  /** Requests the next bytes of a file, without waiting for them. */
  CompletableFuture<Message> request(String name, long offset) {
    GetFileRequest request =
        GetFileRequest.newBuilder()
            .setReaderId(reader)
            .setFilename(name)
            .setOffset(offset)
            .setCount(CHUNK_BYTES)
            .setReadPartly(true)
            .build();
    return rpc.call(
            server, Lane.RAFT, MessageKind.RAFT, RaftMessageCodec.encode(request), STALL_MAX)
        .thenApply(ReplyDelivery::decoded);
  }

  /** Waits for the response to a {@link #request}. */
  GetFileResponse chunk(CompletableFuture<Message> requested) {
    Message response = await(requested);
    return switch (response) {
      case GetFileResponse chunk when chunk.getErrorResponse().getErrorCode() == 0 -> chunk;
      case GetFileResponse refused -> throw failed(refused.getErrorResponse().getErrorMsg(), null);
      case ErrorResponse refused -> throw failed(refused.getErrorMsg(), null);
      default -> throw failed("unexpected response " + response.getClass().getSimpleName(), null);
    };
  }

  private Message await(CompletableFuture<Message> response) {
    while (!isCancelled.getAsBoolean()) {
      try {
        return Futures.get(
            response,
            TimeUnit.MILLISECONDS.toNanos(CANCEL_POLL_MILLIS),
            cause -> failed(Reasons.of(cause), cause));
      } catch (TimeoutException _) {
        // the call has its own deadline
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        break;
      }
    }
    throw new FsException(Errno.EINTR, "the download of the snapshot was cancelled");
  }

  private FsException failed(String reason, @Nullable Throwable cause) {
    return new FsException(Errno.EAGAIN, server + " does not send its snapshot: " + reason, cause);
  }
}
