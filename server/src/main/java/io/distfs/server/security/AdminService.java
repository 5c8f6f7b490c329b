package io.distfs.server.security;

import io.distfs.rules.audit.AuditReader;
import io.distfs.rules.query.AccessReader;
import io.distfs.rules.query.PathReader;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.TokenRow;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.AdminRequest;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.ScopeInfo;
import io.distfs.shared.route.Call;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Makes and ends tokens, lists and removes keys, and reads the audit log, for root. Thread-safe.
 */
public final class AdminService {
  private final AccessParts parts;
  private final JoinService servers;
  private final SecureRandom random = new SecureRandom();

  /** Over these parts. */
  public AdminService(AccessParts parts, JoinService servers) {
    this.parts = parts;
    this.servers = servers;
  }

  /** {@code ADMIN}: to the leader, as {@link LeaderRelay} brings it. */
  public void admin(AdminRequest request, Call<AdminAnswer> call) {
    // The request came over the admin socket of the server that relays it, or of this one.
    ServerId origin =
        call.request().holder() instanceof KeyHolder.Server(ServerId relay)
            ? relay
            : parts.whereabouts().self();
    call.replyLater(answer(request, origin));
  }

  private CompletableFuture<AdminAnswer> answer(AdminRequest request, ServerId origin) {
    return switch (request) {
      case AdminRequest.MakeToken make -> makeToken(make);
      case AdminRequest.RevokeToken revoke ->
          done(
              new AccessChange.RevokeToken(revoke.number()),
              "there is no token " + revoke.number());
      case AdminRequest.ListTokens _ ->
          read(
              access ->
                  new AdminAnswer.Tokens(
                      parts.clock().get(), access.tokens().stream().map(TokenRow::token).toList()));
      case AdminRequest.ListKeys list ->
          read(access -> new AdminAnswer.Keys(keysAfter(access, list.after())));
      case AdminRequest.ListScopes list -> CompletableFuture.completedFuture(scopes(list));
      case AdminRequest.ListAudit list -> CompletableFuture.completedFuture(audit(list.after()));
      case AdminRequest.RemoveKey remove -> removeKey(remove.number());
      case AdminRequest.AddMount add ->
          parts
              .propose(mountKey(add, origin))
              .thenApply(
                  outcome -> {
                    require(outcome, "this is the key of a server");
                    return new AdminAnswer.Enrolled(parts.welcome());
                  });
      case AdminRequest.AddServer add ->
          servers
              .join(new JoinService.Newcomer(null, add.key(), add.machine(), add.wish()))
              .thenApply(AdminAnswer.Enrolled::new);
      case AdminRequest.ChangeMembers wish -> changeMembers(wish.change());
    };
  }

  private AccessChange mountKey(AdminRequest.AddMount add, ServerId origin) {
    return new AccessChange.SponsorMount(add.key(), MachineName.tidy(add.machine()), origin);
  }

  private CompletableFuture<AdminAnswer> read(Function<AccessReader, AdminAnswer> question) {
    try (MetaStore.Snapshot snapshot = parts.state().snapshot()) {
      return CompletableFuture.completedFuture(question.apply(new AccessReader(snapshot)));
    }
  }

  private AdminAnswer audit(long after) {

    try (MetaStore.Snapshot snapshot = parts.state().snapshot()) {
      return AuditReader.page(snapshot, after, parts.clock().get());
    }
  }

  private AdminAnswer scopes(AdminRequest.ListScopes list) {
    try (MetaStore.Snapshot snapshot = parts.state().snapshot()) {
      AccessReader access = new AccessReader(snapshot);
      SortedMap<Integer, ScopeInfo> page = new TreeMap<>();
      (list.ofTokens() ? access.tokenScopes() : access.keyScopes())
          .tailMap(list.after(), false).entrySet().stream()
              .limit(AdminAnswer.Scopes.COUNT_MAX)
              .forEach(
                  each -> page.put(each.getKey(), PathReader.describe(snapshot, each.getValue())));
      return new AdminAnswer.Scopes(page);
    }
  }

  private static List<KnownKey> keysAfter(AccessReader access, int after) {
    return access.keys().stream()
        .filter(key -> key.number() > after)
        .sorted(Comparator.comparingInt(KnownKey::number))
        .limit(AdminAnswer.Keys.COUNT_MAX)
        .toList();
  }

  /** The secret is told to who asks, and kept nowhere. */
  private CompletableFuture<AdminAnswer> makeToken(AdminRequest.MakeToken wish) {
    List<Token.Server> servers =
        parts.keys().servers().stream()
            .limit(Token.SERVERS_MAX)
            .map(server -> Token.Server.of(server.address(), server.key()))
            .toList();
    if (servers.isEmpty()) {
      throw new FsException(
          Errno.EHOSTDOWN,
          "no other machine can reach this cluster: run 'distfs-server init', which"
              + " sets 'listen' in server.yaml");
    }
    ByteString kept = secret(Token.SECRET_BYTES);
    var token =
        new AccessChange.MakeToken(Token.sha256(kept), wish.role(), wish.seconds(), wish.uses());
    Scope scope = wish.scope();
    AccessChange change =
        scope == null
            ? token
            : new AccessChange.MakeScopedToken(
                token, scope, secret(AccessChange.MakeScopedToken.SECRET_BYTES));
    return parts
        .propose(change)
        .thenApply(
            outcome -> {
              require(outcome, tokenRefusal(outcome.errno()));
              int number = (int) ((Result.Granted) outcome.result()).first();
              return new AdminAnswer.NewToken(
                  new Token(wish.role(), number, kept, servers, scope != null));
            });
  }

  private ByteString secret(int bytes) {
    byte[] secret = new byte[bytes];
    random.nextBytes(secret);
    return ByteString.wrap(secret);
  }

  private static String tokenRefusal(Errno errno) {
    return switch (errno) {
      case ESTALE -> "it was removed";
      case ENOTDIR -> "it is not a directory";
      case EROFS -> "it is in a snapshot";
      case EPERM -> "it is in the trash";
      case EBUSY ->
          "the servers are still indexing hard links after the upgrade; see 'distfs status'";
      default -> "too many tokens: revoke some";
    };
  }

  private CompletableFuture<AdminAnswer> removeKey(int number) {
    String none = "there is no key " + number;
    try (MetaStore.Snapshot snapshot = parts.state().snapshot()) {
      KnownKey known =
          new AccessReader(snapshot)
              .keys().stream()
                  .filter(key -> key.number() == number)
                  .findFirst()
                  .orElseThrow(() -> new FsException(Errno.ENOENT, none));
      return done(new AccessChange.RemoveKey(known.key()), none);
    }
  }

  private CompletableFuture<AdminAnswer> changeMembers(MemberChange change) {
    int count = parts.state().clusterMap().servers().size();
    String refused =
        switch (change) {
          case MemberChange.Join _,
              MemberChange.Move _,
              MemberChange.NoteLogs _,
              MemberChange.KeepSessions _ ->
              throw new FsException(Errno.EINVAL, "only a server may request this change");
          case MemberChange.Remove(ServerId server) ->
              parts.state().clusterMap().server(server) == null
                  ? "server %s is not joining: 'distfs servers' lists those that are"
                      .formatted(server)
                  : ("server %s is a member: replace it with 'distfs-server join --replace %1$s'"
                          + " on another machine")
                      .formatted(server);
          case MemberChange.Pair _ -> "cannot form a two-server cluster";
          case MemberChange.SetCopies _ ->
              "the cluster has %d servers: want 1 to %1$d copies, or auto".formatted(count);
        };
    CompletableFuture<Void> allowed =
        change instanceof MemberChange.Remove(ServerId server)
            ? servers.requireNothingOnlyThere(server)
            : CompletableFuture.completedFuture(null);
    return allowed
        .thenCompose(_ -> parts.propose(change))
        .thenApply(
            outcome -> {
              require(outcome, refused);
              return new AdminAnswer.Done();
            });
  }

  private CompletableFuture<AdminAnswer> done(AccessChange change, String refused) {
    return parts
        .propose(change)
        .thenApply(
            outcome -> {
              require(outcome, refused);
              return new AdminAnswer.Done();
            });
  }

  private static void require(Outcome outcome, String refused) {
    if (outcome.errno() != Errno.OK) {
      throw new FsException(outcome.errno(), refused);
    }
  }
}
