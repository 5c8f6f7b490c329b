package io.distfs.shared.wire;

import static io.distfs.shared.wire.ClusterMapCodec.ADDRESS;
import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.Codecs.map16;
import static io.distfs.shared.wire.IdCodec.KEY;
import static io.distfs.shared.wire.TimestampCodec.TIME;
import static java.util.Objects.requireNonNull;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.AdminAnswer.Audit;
import io.distfs.shared.message.AdminAnswer.Done;
import io.distfs.shared.message.AdminAnswer.Enrolled;
import io.distfs.shared.message.AdminAnswer.Keys;
import io.distfs.shared.message.AdminAnswer.NewToken;
import io.distfs.shared.message.AdminAnswer.Scopes;
import io.distfs.shared.message.AdminAnswer.Tokens;
import io.distfs.shared.message.AdminRequest;
import io.distfs.shared.message.AdminRequest.AddMount;
import io.distfs.shared.message.AdminRequest.AddServer;
import io.distfs.shared.message.AdminRequest.ChangeMembers;
import io.distfs.shared.message.AdminRequest.ListAudit;
import io.distfs.shared.message.AdminRequest.ListKeys;
import io.distfs.shared.message.AdminRequest.ListScopes;
import io.distfs.shared.message.AdminRequest.ListTokens;
import io.distfs.shared.message.AdminRequest.MakeToken;
import io.distfs.shared.message.AdminRequest.RemoveKey;
import io.distfs.shared.message.AdminRequest.RevokeToken;
import io.distfs.shared.message.IssuedToken;
import io.distfs.shared.message.KnownKey;
import java.util.TreeMap;

/** Bytes of an administrator's requests about keys and tokens, and of the responses. Stateless. */
public final class AdminCodec {
  private static final Union<AdminRequest> REQUESTS =
      Union.of("request", AdminRequest.class)
          .add(1, MakeToken.class, makeToken(false))
          .add(2, RevokeToken.class, io -> new RevokeToken(io.i32(RevokeToken::number)))
          .add(3, ListTokens.class, _ -> new ListTokens())
          .add(4, ListKeys.class, io -> new ListKeys(io.i32(ListKeys::after)))
          .add(5, RemoveKey.class, io -> new RemoveKey(io.i32(RemoveKey::number)))
          .add(6, AddMount.class, AdminCodec::addMount)
          .add(7, ChangeMembers.class, AdminCodec::changeMembers)
          .add(8, AddServer.class, AdminCodec::addServer)
          .add(9, ListAudit.class, io -> new ListAudit(io.u63("after", ListAudit::after)))
          .addIf(10, MakeToken.class, make -> make.scope() != null, makeToken(true))
          .add(11, ListScopes.class, AdminCodec::listScopes)
          .build();

  private static final Union<AdminAnswer> ANSWERS =
      Union.of("answer", AdminAnswer.class)
          .add(1, Done.class, _ -> new Done())
          .add(2, NewToken.class, AdminCodec::newToken)
          .add(3, Tokens.class, AdminCodec::tokens)
          .add(4, Keys.class, AdminCodec::keys)
          .add(5, Enrolled.class, io -> new Enrolled(io.field(EnrolCodec::reply, Enrolled::reply)))
          .add(6, Audit.class, AuditCodec::page)
          .add(7, Scopes.class, AdminCodec::scopes)
          .build();

  public static final WireCodec<AdminRequest> REQUEST =
      WireCodec.of("request of an administrator", REQUESTS);
  public static final WireCodec<AdminAnswer> ANSWER =
      WireCodec.of("answer to an administrator", ANSWERS);

  private static final int HOLDER_REMOVED = 0;
  private static final int HOLDER_SERVER = 1;
  private static final int HOLDER_MOUNT = 2;
  private static final int HOLDER_READ_ONLY_MOUNT = 3;

  private AdminCodec() {}

  private static Codec<MakeToken> makeToken(boolean isScoped) {
    return io ->
        new MakeToken(
            io.field(AccessCodec::role, MakeToken::role),
            io.u63("seconds", MakeToken::seconds),
            io.u31("uses", IssuedToken.ANY_NUMBER, MakeToken::uses),
            isScoped ? io.present(ScopeCodec.SCOPE, MakeToken::scope) : null);
  }

  private static AddMount addMount(FieldIo<AddMount> io) {
    return new AddMount(io.field(KEY, AddMount::key), io.text("machine", AddMount::machine));
  }

  private static ChangeMembers changeMembers(FieldIo<ChangeMembers> io) {
    return new ChangeMembers(io.field(MemberCodec.CHANGE, ChangeMembers::change));
  }

  private static AddServer addServer(FieldIo<AddServer> io) {
    return new AddServer(
        io.field(KEY, AddServer::key),
        io.text("machine", AddServer::machine),
        io.field(EnrolCodec::wish, AddServer::wish));
  }

  private static ListScopes listScopes(FieldIo<ListScopes> io) {
    return new ListScopes(io.flag("of tokens", ListScopes::ofTokens), io.i32(ListScopes::after));
  }

  private static NewToken newToken(FieldIo<NewToken> io) {
    return new NewToken(Token.parse(io.text("token", made -> made.token().text())));
  }

  private static Tokens tokens(FieldIo<Tokens> io) {
    return new Tokens(
        io.field(TIME, Tokens::now),
        io.field(list16("tokens", Tokens.COUNT_MAX, AdminCodec::token), Tokens::tokens));
  }

  private static IssuedToken token(FieldIo<IssuedToken> io) {
    return new IssuedToken(
        io.i32(IssuedToken::number),
        io.field(AccessCodec::role, IssuedToken::role),
        io.field(TIME, IssuedToken::end),
        io.u31("uses left", IssuedToken.ANY_NUMBER, IssuedToken::usesLeft));
  }

  private static Scopes scopes(FieldIo<Scopes> io) {
    var scopes = map16("scopes", Scopes.COUNT_MAX, Codecs.I32, ScopeCodec.INFO);
    return new Scopes(new TreeMap<>(io.field(scopes, Scopes::scopes)));
  }

  private static Keys keys(FieldIo<Keys> io) {
    Codec<KnownKey> key = Codec.of(AdminCodec::writeKey, AdminCodec::readKey);
    return new Keys(io.field(list16("keys", Keys.COUNT_MAX, key), Keys::keys));
  }

  /** No union, since the holder's tag also decides whether the key has an address. */
  private static void writeKey(WireWriter writer, KnownKey known) {
    writer.i32(known.number());
    KEY.write(writer, known.key());
    switch (known.holder()) {
      case null -> writer.u8(HOLDER_REMOVED);
      case KeyHolder.Server server -> {
        writer.u8(HOLDER_SERVER);
        IdCodec.write(writer, server.id());
        ADDRESS.write(writer, requireNonNull(known.address(), "address of a server"));
      }
      case KeyHolder.Mount mount ->
          writer.u8(mount.readOnly() ? HOLDER_READ_ONLY_MOUNT : HOLDER_MOUNT);
    }
    writer.text("machine", known.machine());
    TIME.write(writer, known.since());
  }

  private static KnownKey readKey(WireReader reader) {
    int number = reader.i32();
    KeyId key = KEY.read(reader);
    int tag = reader.u8();
    KeyHolder holder =
        switch (tag) {
          case HOLDER_REMOVED -> null;
          case HOLDER_SERVER -> new KeyHolder.Server(IdCodec.readServer(reader));
          case HOLDER_MOUNT -> new KeyHolder.Mount();
          case HOLDER_READ_ONLY_MOUNT -> new KeyHolder.Mount(true);
          default -> throw reader.unknown("holder of a key", tag);
        };
    HostPort address = tag == HOLDER_SERVER ? ADDRESS.read(reader) : null;
    String machine = reader.text("machine");
    return new KnownKey(number, key, holder, address, machine, TIME.read(reader), null);
  }
}
