package io.distfs.shared.transport;

import io.distfs.shared.libc.Accounts;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whose servers on this machine a client believes. While a server is stopped any user may listen on
 * its port, and make up files for whoever believes him, set-user-id programs too. Immutable.
 */
public final class ServerTrust {
  private static final Logger LOG = LoggerFactory.getLogger(ServerTrust.class);

  private final PeerOwner owners;

  private ServerTrust(PeerOwner.Judge judge) {
    this.owners = new PeerOwner(judge);
  }

  /** Everybody's: where all users may do everything. */
  public static ServerTrust everybody() {
    return new ServerTrust((uid, own) -> null);
  }

  /**
   * For what only shows what it is told: everybody's, with a warning unless {@link #user} would
   * trust it.
   */
  public static ServerTrust warningUnless(String user) {
    Set<Integer> reported = ConcurrentHashMap.newKeySet();
    return new ServerTrust(
        (uid, _) -> {
          if (!Accounts.is(uid, user) && reported.add(uid)) {
            LOG.warn(
                "a local server's port is held by user {}, who is not trusted, so its responses may be forged; see 'ss -ltnp'",
                uid);
          }
          return null;
        });
  }

  /** Root's and one's own. */
  public static ServerTrust own() {
    return new ServerTrust(
        (uid, own) -> "it is served by user " + uid + ", and user " + own + " trusts only root");
  }

  /**
   * Root's, one's own and those of one more account.
   *
   * @param user its name or number
   */
  public static ServerTrust user(String user) {
    return new ServerTrust((uid, own) -> refusal(uid, user));
  }

  private static @Nullable String refusal(int uid, String user) {
    return Accounts.is(uid, user)
        ? null
        : ("it is served by user %d, who is not trusted; to trust that user, set"
                + " 'server-user: %1$d' in mount.yaml (now '%s')")
            .formatted(uid, user);
  }

  /** Whether a trusted account holds the other end of a loopback connection. Reads files. */
  public boolean ownsPeer(InetSocketAddress peer, InetSocketAddress local) {
    return peer.getAddress().isLoopbackAddress() && owners.refusal(peer, local) == null;
  }

  PeerOwner owners() {
    return owners;
  }
}
