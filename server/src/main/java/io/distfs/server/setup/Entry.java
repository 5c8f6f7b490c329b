package io.distfs.server.setup;

import io.distfs.server.security.PeerClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.EnrolReply;
import io.distfs.shared.message.EnrolRequest;
import io.distfs.shared.message.ServerWish;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.transport.TokenCall;

/** By what a server is let into a cluster. */
public interface Entry {
  /**
   * Has the cluster take a server's key, and give it a number.
   *
   * @param machine its name, for people
   * @throws FsException EHOSTDOWN if that cannot be done now; else what the cluster has against it
   */
  EnrolReply ask(NodeKey key, String machine, ServerWish wish);

  /**
   * The cluster that it leads into.
   *
   * @param key any key; the cluster need not know it
   * @throws FsException EHOSTDOWN if no server responds
   */
  ClusterId cluster(NodeKey key);

  /**
   * A token that somebody has.
   *
   * @throws FsException EINVAL for that of a mount
   */
  static Entry by(Token token) {
    if (token.role() != Token.Role.SERVER) {
      throw new FsException(
          Errno.EINVAL, "this token is for mounts; 'distfs token server' creates one for servers");
    }
    ServerTrust trust = ServerTrust.user(PeerClient.SERVER_USER);
    return new Entry() {
      @Override
      public EnrolReply ask(NodeKey key, String machine, ServerWish wish) {
        return TokenCall.show(key, trust, token, EnrolRequest.of(token, machine, wish));
      }

      @Override
      public ClusterId cluster(NodeKey key) {
        return TokenCall.cluster(key, trust, token);
      }
    };
  }
}
