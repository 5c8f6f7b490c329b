package io.distfs.shared.route;

import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.MessageKind;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * How {@link Routes} passes a request from the admin socket to another server. If that one runs on
 * this machine, there is no key to relay under: the methods then throw a NotLeaderException, which
 * sends the caller to its socket. Thread-safe.
 */
public interface Relay {
  ServerId self();

  boolean isLeader();

  /** Null if none is known. */
  @Nullable ServerId leader();

  /** Yields the header of the leader's response; EAGAIN if there is no leader. */
  CompletableFuture<ByteBuffer> toLeader(MessageKind kind, ByteBuffer header);

  /** Yields the header of that server's response; ENOENT if it is not in the cluster. */
  CompletableFuture<ByteBuffer> toServer(ServerId server, MessageKind kind, ByteBuffer header);
}
