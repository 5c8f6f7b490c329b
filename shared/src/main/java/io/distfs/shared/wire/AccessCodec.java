package io.distfs.shared.wire;

import static io.distfs.shared.wire.ClusterMapCodec.ADDRESS;
import static io.distfs.shared.wire.Codecs.fixedBytes;
import static io.distfs.shared.wire.IdCodec.KEY;
import static io.distfs.shared.wire.IdCodec.SERVER;
import static io.distfs.shared.wire.IdCodec.SHA256;

import io.distfs.shared.key.Token;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.AccessChange.AddMount;
import io.distfs.shared.message.AccessChange.AddServer;
import io.distfs.shared.message.AccessChange.Enroll;
import io.distfs.shared.message.AccessChange.MakeScopedToken;
import io.distfs.shared.message.AccessChange.MakeToken;
import io.distfs.shared.message.AccessChange.RemoveKey;
import io.distfs.shared.message.AccessChange.RevokeToken;
import io.distfs.shared.message.AccessChange.SponsorMount;

/** Bytes of an {@link AccessChange}. Stateless. */
final class AccessCodec {
  static final Union<AccessChange> CHANGE =
      Union.of("change of keys", AccessChange.class)
          .add(1, MakeToken.class, AccessCodec::makeToken)
          .add(2, RevokeToken.class, io -> new RevokeToken(io.i32(RevokeToken::number)))
          .add(3, Enroll.class, AccessCodec::enroll)
          .add(4, AddServer.class, AccessCodec::addServer)
          .add(5, AddMount.class, AccessCodec::addMount)
          .add(6, RemoveKey.class, io -> new RemoveKey(io.field(KEY, RemoveKey::key)))
          .add(7, SponsorMount.class, AccessCodec::sponsorMount)
          .add(8, MakeScopedToken.class, AccessCodec::makeScopedToken)
          .build();

  private AccessCodec() {}

  static Token.Role role(FieldIo<Token.Role> io) {
    return Token.Role.of(io.u8(Token.Role::number));
  }

  private static MakeToken makeToken(FieldIo<MakeToken> io) {
    return new MakeToken(
        io.field(SHA256, MakeToken::secretSha256),
        io.field(AccessCodec::role, MakeToken::role),
        io.u63("seconds", MakeToken::seconds),
        io.u31("uses", MakeToken::uses));
  }

  private static MakeScopedToken makeScopedToken(FieldIo<MakeScopedToken> io) {
    return new MakeScopedToken(
        io.field(AccessCodec::makeToken, MakeScopedToken::token),
        io.field(ScopeCodec.SCOPE, MakeScopedToken::scope),
        io.field(fixedBytes(MakeScopedToken.SECRET_BYTES), MakeScopedToken::ticketSecret));
  }

  private static Enroll enroll(FieldIo<Enroll> io) {
    return new Enroll(
        io.i32(Enroll::token),
        io.field(SHA256, Enroll::secretSha256),
        io.field(KEY, Enroll::key),
        io.text("machine", Enroll::machine));
  }

  static AddServer addServer(FieldIo<AddServer> io) {
    return new AddServer(
        io.field(KEY, AddServer::key),
        io.field(SERVER, AddServer::server),
        io.field(ADDRESS, AddServer::address),
        io.text("machine", AddServer::machine));
  }

  private static AddMount addMount(FieldIo<AddMount> io) {
    return new AddMount(io.field(KEY, AddMount::key), io.text("machine", AddMount::machine));
  }

  private static SponsorMount sponsorMount(FieldIo<SponsorMount> io) {
    return new SponsorMount(
        io.field(KEY, SponsorMount::key),
        io.text("machine", SponsorMount::machine),
        io.field(SERVER, SponsorMount::sponsor));
  }
}
