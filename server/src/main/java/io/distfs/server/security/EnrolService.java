package io.distfs.server.security;

import io.distfs.rules.query.AccessReader;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.TokenRow;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.EnrolReply;
import io.distfs.shared.message.EnrolRequest;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.ServerWish;
import io.distfs.shared.route.Call;
import io.distfs.shared.transport.ClusterRpcs;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Takes the keys of machines that show a token: to mount, or as servers. Thread-safe. */
public final class EnrolService {
  private final AccessParts parts;
  private final TokenCheck tokens;
  private final JoinService servers;

  /** Over these parts. */
  public EnrolService(AccessParts parts, JoinService servers) {
    this.parts = parts;
    this.tokens = new TokenCheck(parts);
    this.servers = servers;
  }

  /** {@code ENROLL}: to any server, from machines that nobody knows yet. */
  public void enrol(EnrolRequest told, Call<EnrolReply> call) {
    KeyId key = proven(call.request().key(), told.key());
    if (parts.raft().isLeader()) {
      call.replyLater(enrol(told, key));
    } else {
      call.forward(parts.passOn(ClusterRpcs.ENROLL, told.ofKey(key)));
    }
  }

  /**
   * Whose key it is about: that of the connection, unless one of the servers passes on what it has
   * proved to that. On this machine a server is not told from others, and who names another's key
   * here gains nothing: he could as well give him the token.
   */
  private KeyId proven(@Nullable KeyId ofConnection, @Nullable KeyId passedOn) {
    boolean byServer =
        ofConnection == null || parts.keys().holder(ofConnection) instanceof KeyHolder.Server;
    KeyId key = byServer && passedOn != null ? passedOn : ofConnection;
    if (key == null) {
      throw new FsException(Errno.EINVAL, "on this machine no token is needed to mount");
    }
    return key;
  }

  private CompletableFuture<EnrolReply> enrol(EnrolRequest wish, KeyId key) {
    ServerWish server = wish.server();
    KeyHolder holder = parts.keys().holder(key);
    // A request that has succeeded may be repeated after its token has been used up.
    boolean isRepeated = server == null ? holder != null : holder instanceof KeyHolder.Server;
    if (!isRepeated) {
      tokens.require(wish);
    }
    return server == null ? mount(wish, key) : server(wish, key, server);
  }

  private CompletableFuture<EnrolReply> mount(EnrolRequest wish, KeyId key) {
    AccessChange change =
        new AccessChange.Enroll(
            wish.token(), Token.sha256(wish.secret()), key, MachineName.tidy(wish.machine()));
    return parts
        .propose(change)
        .thenApply(
            outcome -> {
              if (outcome.errno() == Errno.OK) {
                return welcome(wish, key);
              }
              throw outcome.errno() == Errno.EEXIST
                  ? new FsException(
                      Errno.EACCES,
                      "this machine's key is, or was, a server's: remove the key file, and try"
                          + " again")
                  : tokens.refusal(wish.token(), wish.role(), outcome.errno());
            });
  }

  /**
   * A key keeps the rights that it was registered with. Released versions went on with a token that
   * differs only in being read-only, so that is a warning.
   */
  private EnrolReply welcome(EnrolRequest wish, KeyId key) {
    EnrolReply welcome = parts.welcome();
    try (MetaStore.Snapshot snapshot = parts.state().snapshot()) {
      AccessReader access = new AccessReader(snapshot);
      KnownKey known = access.key(key);
      TokenRow token = access.token(wish.token());
      if (known == null
          || token == null
          || !token.secretSha256().equals(Token.sha256(wish.secret()))
          || token.holder(known.number()).equals(known.holder())) {
        return welcome;
      }
      String mismatch =
          "this machine is registered as key %d, with other rights than token %d gives; unmount, run 'distfs keys remove %1$d' on a server, and mount again"
              .formatted(known.number(), wish.token());
      if (token.scope() != null || (known.holder() != null && known.holder().scoped() != null)) {
        throw new FsException(Errno.EACCES, mismatch);
      }
      return new EnrolReply(welcome.cluster(), welcome.servers(), null, mismatch);
    }
  }

  private CompletableFuture<EnrolReply> server(EnrolRequest wish, KeyId key, ServerWish server) {
    MemberChange.ShownToken token =
        new MemberChange.ShownToken(wish.token(), Token.sha256(wish.secret()));
    return servers.join(new JoinService.Newcomer(token, key, wish.machine(), server));
  }
}
