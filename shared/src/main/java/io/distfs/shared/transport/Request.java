package io.distfs.shared.transport;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.ScopedKey;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A request as it arrived. The handler owns the payload and closes it; the header is its own copy.
 *
 * @param kind which request, see {@link MessageKind}
 * @param header the message's fields, little-endian, position at the first
 * @param key which key the sender has proved to hold; null on this machine
 * @param holder whose that key is; null on this machine, and where the cluster does not know it
 * @param fromServer whether the sender introduced itself as a server; grants no rights
 * @param lacksProof whether a local sender has not proved the {@link LocalSecret}, or a remote one
 *     is too old to do so on its own machine
 * @param address of a sender on another machine; null where it is not known
 */
public record Request(
    MessageKind kind,
    ByteBuffer header,
    Payload payload,
    @Nullable KeyId key,
    @Nullable KeyHolder holder,
    boolean fromServer,
    boolean lacksProof,
    @Nullable InetAddress address) {
  /** A request whose sender lacks no proof. */
  public Request(
      MessageKind kind,
      ByteBuffer header,
      Payload payload,
      @Nullable KeyId key,
      @Nullable KeyHolder holder,
      boolean fromServer) {
    this(kind, header, payload, key, holder, fromServer, false, null);
  }

  /** A request from a client. */
  public Request(
      MessageKind kind,
      ByteBuffer header,
      Payload payload,
      @Nullable KeyId key,
      @Nullable KeyHolder holder) {
    this(kind, header, payload, key, holder, false);
  }

  /** Whether the sender's key is read-only. */
  public boolean isReadOnly() {
    return holder != null && holder.readOnly();
  }

  /** The sender's key if it has a scope; otherwise null. */
  public @Nullable ScopedKey scoped() {
    return holder == null ? null : holder.scoped();
  }

  /**
   * For what a server says of itself.
   *
   * @throws FsException EACCES if it comes from another machine without that server's key
   */
  public void requireFrom(ServerId server) {
    if (key != null && !new KeyHolder.Server(server).equals(holder)) {
      throw new FsException(
          Errno.EACCES, kind + " of server " + server + ", and the key is not that server's");
    }
  }
}
