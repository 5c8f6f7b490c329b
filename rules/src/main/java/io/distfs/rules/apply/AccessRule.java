package io.distfs.rules.apply;

import io.distfs.rules.query.AccessReader;
import io.distfs.rules.row.AccessCounts;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.KeyCodec;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.LinkIndex;
import io.distfs.rules.row.Members;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.ScopeState;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TokenRow;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.IssuedToken;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.message.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keys come in, by a token or because the leader knows whose they are, and go. Stateless. */
final class AccessRule {
  /** A hundred years. */
  private static final long SECONDS_MAX = 100L * 365 * 86_400;

  private AccessRule() {}

  static Result change(Transition transition, AccessChange change) {
    return switch (change) {
      case AccessChange.MakeToken wish -> makeToken(transition, wish, null);
      case AccessChange.MakeScopedToken wish -> makeScopedToken(transition, wish);
      case AccessChange.RevokeToken wish -> revokeToken(transition, wish);
      case AccessChange.Enroll wish -> enroll(transition, wish);
      case AccessChange.AddServer wish -> addServer(transition, wish);
      case AccessChange.AddMount wish -> addMount(transition, wish.key(), wish.machine(), null);
      case AccessChange.SponsorMount wish -> {
        Refusal.when(!isMember(transition, wish.sponsor()), Errno.EINVAL);
        yield addMount(transition, wish.key(), wish.machine(), wish.sponsor());
      }
      case AccessChange.RemoveKey wish -> removeKey(transition, wish);
    };
  }

  private static Result makeScopedToken(Transition transition, AccessChange.MakeScopedToken wish) {
    Refusal.when(wish.token().role().shown() != Token.Role.MOUNT, Errno.EINVAL);
    Inode root = transition.directory(wish.scope().root());
    Refusal.when(root.nlink == 0, Errno.ESTALE);
    Refusal.when(transition.trashGuard().holds(root), Errno.EPERM);
    Refusal.when(!LinkIndex.isComplete(transition.transaction()), Errno.EBUSY);
    if (ScopeState.read(transition.transaction()) == null) {
      new ScopeState(0, wish.ticketSecret()).write(transition.transaction());
    }
    return makeToken(transition, wish.token(), wish.scope());
  }

  private static Result makeToken(
      Transition transition, AccessChange.MakeToken wish, @Nullable Scope scope) {
    boolean valid = wish.seconds() >= 1 && wish.seconds() <= SECONDS_MAX && wish.uses() >= 1;
    Refusal.when(!valid, Errno.EINVAL);
    if (AccessCounts.read(transition.transaction()).tokens() >= Limits.TOKENS_MAX) {
      dropOneThatIsOver(transition);
    }
    AccessCounts counts = AccessCounts.read(transition.transaction()).withNewToken();
    counts.write(transition.transaction());
    IssuedToken token =
        new IssuedToken(
            counts.newestToken(),
            wish.role(),
            transition.now().plusSeconds(wish.seconds()),
            wish.uses());
    store(transition, new TokenRow(token, wish.secretSha256(), scope));
    return new Result.Granted(token.number(), 1);
  }

  private static void dropOneThatIsOver(Transition transition) {
    TokenRow oldest =
        new AccessReader(transition.transaction())
            .tokens().stream()
                .filter(token -> token.isOver(transition.now()))
                .findFirst()
                .orElseThrow(() -> new Refusal(Errno.ENOSPC));
    drop(transition, oldest);
  }

  private static Result revokeToken(Transition transition, AccessChange.RevokeToken wish) {
    drop(transition, token(transition, wish.number()));
    return new Result.None();
  }

  private static TokenRow token(Transition transition, int number) {
    TokenRow token = new AccessReader(transition.transaction()).token(number);
    if (token == null) {
      throw new Refusal(Errno.ENOENT);
    }
    return token;
  }

  /** Who has come in already is told so again, whatever became of his token: no use is counted. */
  private static Result enroll(Transition transition, AccessChange.Enroll wish) {
    if (new AccessReader(transition.transaction()).key(wish.key()) == null) {
      use(transition, wish.token(), wish.secretSha256(), Token.Role.MOUNT);
      int number = nextNumber(transition);
      return add(
          transition,
          new KnownKey(
              number,
              wish.key(),
              token(transition, wish.token()).holder(number),
              null,
              wish.machine(),
              transition.now()));
    }
    return addMount(transition, wish.key(), wish.machine(), null);
  }

  /** Somebody comes in by a token, or is refused as {@link AccessChange.Enroll} says. */
  static void use(Transition transition, int number, ByteString secretSha256, Token.Role role) {
    TokenRow token = token(transition, number);
    Errno refusal = token.refusal(secretSha256, transition.now());
    Refusal.when(refusal != Errno.OK, refusal);
    Refusal.when(token.token().role().shown() != role, Errno.EOPNOTSUPP);
    store(transition, new TokenRow(token.token().used(), token.secretSha256(), token.scope()));
  }

  private static Result addMount(
      Transition transition, KeyId key, String machine, @Nullable ServerId sponsor) {
    KnownKey known = new AccessReader(transition.transaction()).key(key);
    if (known != null) {
      Refusal.when(!(known.holder() instanceof KeyHolder.Mount), Errno.EEXIST);
      return new Result.Granted(known.number(), 1);
    }
    int number = nextNumber(transition);
    return add(
        transition, KnownKey.ofMount(number, key, machine, transition.now()).sponsoredBy(sponsor));
  }

  static Result addServer(Transition transition, AccessChange.AddServer wish) {
    KeyHolder holder = new KeyHolder.Server(wish.server());
    KnownKey known = new AccessReader(transition.transaction()).key(wish.key());
    Refusal.when(known != null && !holder.equals(known.holder()), Errno.EEXIST);
    Refusal.when(!isMember(transition, wish.server()), Errno.EINVAL);
    if (known == null) {
      dropKeyOf(transition, wish.server()); // it has made a new one: the old one may be stolen
    }
    ClusterMap map = transition.cluster();
    boolean moved = known != null && !wish.address().equals(known.address());
    if (moved && transition.level() >= Level.JOINING && map.server(wish.server()) != null) {
      MemberRule.change(transition, map.replicas(), map.servers());
    }
    int number = known == null ? nextNumber(transition) : known.number();
    Timestamp since = known == null ? transition.now() : known.since();
    return add(
        transition,
        new KnownKey(number, wish.key(), holder, wish.address(), wish.machine(), since));
  }

  private static int nextNumber(Transition transition) {
    AccessCounts before = AccessCounts.read(transition.transaction());
    Refusal.when(before.keys() >= Limits.KEYS_MAX, Errno.ENOSPC);
    AccessCounts counts = before.withNewKey();
    counts.write(transition.transaction());
    return counts.newestKey();
  }

  private static Result add(Transition transition, KnownKey key) {
    int length = ByteString.of(key.machine()).length();
    Refusal.when(length > AccessChange.MACHINE_BYTES_MAX, Errno.EINVAL);
    store(transition, key);
    return new Result.Granted(key.number(), 1);
  }

  /** A server goes on saying which key it has: so the row stays, and says that it is removed. */
  private static Result removeKey(Transition transition, AccessChange.RemoveKey wish) {
    KnownKey known = new AccessReader(transition.transaction()).key(wish.key());
    if (known == null || known.holder() == null) {
      throw new Refusal(Errno.ENOENT);
    }
    if (known.holder() instanceof KeyHolder.Server) {
      store(transition, removed(known));
    } else {
      drop(transition, known.key());
    }
    return new Result.None();
  }

  private static KnownKey removed(KnownKey known) {
    return new KnownKey(known.number(), known.key(), null, null, known.machine(), known.since());
  }

  private static boolean isMember(Transition transition, ServerId server) {
    Members members = transition.records().members();
    return members.knows(server) && !members.isOver(server, transition.cluster());
  }

  /**
   * Drops the key of a server that leaves, and the mount keys that it sponsored. Another server on
   * the same machine takes those over, so that a disk swap does not cut off the mounts there.
   */
  static void forget(Transition transition, ServerId server) {
    List<KnownKey> keys = new AccessReader(transition.transaction()).keys();
    ServerId heir = serverBeside(transition, keys, server);
    for (KnownKey known : keys) {
      if (!server.equals(known.sponsor())) {
        continue;
      }
      if (heir == null) {
        drop(transition, known.key());
      } else {
        store(transition, known.sponsoredBy(heir));
      }
    }
    dropKeyOf(transition, server);
  }

  private static @Nullable ServerId serverBeside(
      Transition transition, List<KnownKey> keys, ServerId server) {
    KeyHolder leaving = new KeyHolder.Server(server);
    KnownKey own =
        keys.stream().filter(key -> leaving.equals(key.holder())).findFirst().orElse(null);
    if (own == null || own.address() == null) {
      return null;
    }
    for (KnownKey other : keys) {
      if (other.holder() instanceof KeyHolder.Server(ServerId id)
          && !id.equals(server)
          && isMember(transition, id)
          && other.machine().equals(own.machine())
          && other.address() != null
          && other.address().host().equals(own.address().host())) {
        return id;
      }
    }
    return null;
  }

  private static void dropKeyOf(Transition transition, ServerId server) {
    KeyHolder gone = new KeyHolder.Server(server);
    for (KnownKey known : new AccessReader(transition.transaction()).keys()) {
      if (gone.equals(known.holder())) {
        drop(transition, known.key());
      }
    }
  }

  private static void store(Transition transition, TokenRow token) {
    transition.transaction().put(Table.META, Keys.token(token.token().number()), token.encode());
  }

  private static void store(Transition transition, KnownKey key) {
    transition.transaction().put(Table.META, Keys.key(key.key()), KeyCodec.encode(key));
  }

  private static void drop(Transition transition, TokenRow token) {
    MetaTransaction transaction = transition.transaction();
    transaction.delete(Table.META, Keys.token(token.token().number()));
    AccessCounts.read(transaction).withoutToken().write(transaction);
  }

  private static void drop(Transition transition, KeyId key) {
    MetaTransaction transaction = transition.transaction();
    transaction.delete(Table.META, Keys.key(key));
    AccessCounts.read(transaction).withoutKey().write(transaction);
  }
}
