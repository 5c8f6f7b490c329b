package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.bytes8;
import static io.distfs.shared.wire.CredentialsCodec.CREDENTIALS;
import static io.distfs.shared.wire.IdCodec.INODE;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.key.Right;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.UserMapping;
import io.distfs.shared.key.UserMapping.None;
import io.distfs.shared.key.UserMapping.SquashRoot;
import io.distfs.shared.key.UserMapping.User;
import io.distfs.shared.message.ScopeInfo;

/** Bytes of scopes, and of the tickets that scoped keys read blocks with. Stateless. */
public final class ScopeCodec {
  public static final Codec<Scope> SCOPE = ScopeCodec::scope;
  public static final Codec<ScopeInfo> INFO = ScopeCodec::info;
  static final Codec<ByteString> TICKET = bytes8("bytes of a ticket", 255);

  private static final Union<UserMapping> MAPPING =
      Union.of("user mapping", UserMapping.class)
          .add(0, None.class, _ -> new None())
          .add(1, SquashRoot.class, _ -> new SquashRoot())
          .add(2, User.class, io -> new User(io.field(CREDENTIALS, User::user)))
          .build();

  private ScopeCodec() {}

  private static Scope scope(FieldIo<Scope> io) {
    return new Scope(
        io.field(INODE, Scope::root),
        Right.ofMask(io.u8(scope -> Right.maskOf(scope.rights()))),
        io.field(MAPPING, Scope::mapping));
  }

  private static ScopeInfo info(FieldIo<ScopeInfo> io) {
    return new ScopeInfo(
        io.field(SCOPE, ScopeInfo::scope),
        BytesCodec.pathOrNull(io, ScopeInfo.PATH_BYTES_MAX, ScopeInfo::path));
  }
}
