package io.distfs.shared.wire;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.key.Right;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.UserMapping;
import io.distfs.shared.message.ScopeInfo;

/** Bytes of scopes, and of the tickets that scoped keys read blocks with. Stateless. */
public final class ScopeCodec {
  private static final int TICKET_BYTES_MAX = 255;
  private static final int UNMAPPED = 0;
  private static final int SQUASH_ROOT = 1;
  private static final int USER = 2;

  private ScopeCodec() {}

  public static void write(WireWriter writer, Scope scope) {
    IdCodec.write(writer, scope.root());
    writer.u8(Right.maskOf(scope.rights()));
    switch (scope.mapping()) {
      case UserMapping.None _ -> writer.u8(UNMAPPED);
      case UserMapping.SquashRoot _ -> writer.u8(SQUASH_ROOT);
      case UserMapping.User(Credentials user) -> {
        writer.u8(USER);
        CredentialsCodec.write(writer, user);
      }
    }
  }

  public static Scope read(WireReader reader) {
    try {
      return new Scope(IdCodec.readInode(reader), Right.ofMask(reader.u8()), readMapping(reader));
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want a scope", e);
    }
  }

  private static UserMapping readMapping(WireReader reader) {
    int tag = reader.u8();
    return switch (tag) {
      case UNMAPPED -> UserMapping.none();
      case SQUASH_ROOT -> new UserMapping.SquashRoot();
      case USER -> new UserMapping.User(CredentialsCodec.read(reader));
      default -> throw reader.unknown("user mapping", tag);
    };
  }

  public static void write(WireWriter writer, ScopeInfo info) {
    write(writer, info.scope());
    BytesCodec.write(
        writer,
        "path",
        info.path() == null ? ByteString.EMPTY : info.path(),
        ScopeInfo.PATH_BYTES_MAX);
  }

  public static ScopeInfo readInfo(WireReader reader) {
    Scope scope = read(reader);
    ByteString path = BytesCodec.read(reader, "path", ScopeInfo.PATH_BYTES_MAX);
    return new ScopeInfo(scope, path.length() == 0 ? null : path);
  }

  static void writeTicket(WireWriter writer, ByteString ticket) {
    writer.count8("bytes of a ticket", ticket.length(), TICKET_BYTES_MAX);
    writer.raw(ticket.asBuffer());
  }

  static ByteString readTicket(WireReader reader) {
    return ByteString.wrap(reader.raw(reader.count8("bytes of a ticket", TICKET_BYTES_MAX, 1)));
  }
}
