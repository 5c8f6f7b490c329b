package io.distfs.shared.wire;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AccessChange;

/** Bytes of what has to do with keys and tokens. Stateless. */
final class AccessCodec {
  private static final int MAKE_TOKEN = 1;
  private static final int REVOKE_TOKEN = 2;
  private static final int ENROLL = 3;
  private static final int ADD_SERVER = 4;
  private static final int ADD_MOUNT = 5;
  private static final int REMOVE_KEY = 6;
  private static final int SPONSOR_MOUNT = 7;
  private static final int MAKE_SCOPED_TOKEN = 8;

  private AccessCodec() {}

  static void write(WireWriter writer, AccessChange change) {
    switch (change) {
      case AccessChange.MakeToken make -> {
        writer.u8(MAKE_TOKEN);
        writeToken(writer, make);
      }
      case AccessChange.MakeScopedToken make -> {
        writer.u8(MAKE_SCOPED_TOKEN);
        writeToken(writer, make.token());
        ScopeCodec.write(writer, make.scope());
        writer.raw(make.ticketSecret().asBuffer());
      }
      case AccessChange.RevokeToken revoke -> {
        writer.u8(REVOKE_TOKEN);
        writer.i32(revoke.number());
      }
      case AccessChange.Enroll enroll -> {
        writer.u8(ENROLL);
        writer.i32(enroll.token());
        writeHash(writer, enroll.secretSha256());
        write(writer, enroll.key());
        writer.text("machine", enroll.machine());
      }
      case AccessChange.AddServer add -> {
        writer.u8(ADD_SERVER);
        write(writer, add);
      }
      case AccessChange.AddMount add -> {
        writer.u8(ADD_MOUNT);
        write(writer, add.key());
        writer.text("machine", add.machine());
      }
      case AccessChange.SponsorMount add -> {
        writer.u8(SPONSOR_MOUNT);
        write(writer, add.key());
        writer.text("machine", add.machine());
        IdCodec.write(writer, add.sponsor());
      }
      case AccessChange.RemoveKey remove -> {
        writer.u8(REMOVE_KEY);
        write(writer, remove.key());
      }
    }
  }

  static AccessChange readChange(WireReader reader) {
    int tag = reader.u8();
    return switch (tag) {
      case MAKE_TOKEN -> readToken(reader);
      case MAKE_SCOPED_TOKEN ->
          new AccessChange.MakeScopedToken(
              readToken(reader),
              ScopeCodec.read(reader),
              ByteString.wrap(reader.raw(AccessChange.MakeScopedToken.SECRET_BYTES)));
      case REVOKE_TOKEN -> new AccessChange.RevokeToken(reader.i32());
      case ENROLL ->
          new AccessChange.Enroll(
              reader.i32(), readHash(reader), readKey(reader), reader.text("machine"));
      case ADD_SERVER -> readAddServer(reader);
      case ADD_MOUNT -> new AccessChange.AddMount(readKey(reader), reader.text("machine"));
      case SPONSOR_MOUNT ->
          new AccessChange.SponsorMount(
              readKey(reader), reader.text("machine"), IdCodec.readServer(reader));
      case REMOVE_KEY -> new AccessChange.RemoveKey(readKey(reader));
      default -> throw reader.unknown("change of keys", tag);
    };
  }

  private static void writeToken(WireWriter writer, AccessChange.MakeToken make) {
    writeHash(writer, make.secretSha256());
    writer.u8(make.role().number());
    writer.u63("seconds", make.seconds());
    writer.u31("uses", make.uses(), Integer.MAX_VALUE);
  }

  private static AccessChange.MakeToken readToken(WireReader reader) {
    return new AccessChange.MakeToken(
        readHash(reader),
        readRole(reader),
        reader.u63("seconds"),
        reader.u31("uses", Integer.MAX_VALUE));
  }

  /** As servers say it, too. */
  static void write(WireWriter writer, AccessChange.AddServer add) {
    write(writer, add.key());
    IdCodec.write(writer, add.server());
    MemberCodec.write(writer, add.address());
    writer.text("machine", add.machine());
  }

  static AccessChange.AddServer readAddServer(WireReader reader) {
    return new AccessChange.AddServer(
        readKey(reader),
        IdCodec.readServer(reader),
        MemberCodec.readAddress(reader),
        reader.text("machine"));
  }

  static void write(WireWriter writer, KeyId key) {
    writeHash(writer, key.sha256());
  }

  static KeyId readKey(WireReader reader) {
    return new KeyId(readHash(reader));
  }

  static Token.Role readRole(WireReader reader) {
    int number = reader.u8();
    try {
      return Token.Role.of(number);
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want the role of a token, have " + number, e);
    }
  }

  /** A SHA-256. */
  static void writeHash(WireWriter writer, ByteString hash) {
    writer.raw(hash.asBuffer());
  }

  static ByteString readHash(WireReader reader) {
    return ByteString.wrap(reader.raw(KeyId.BYTES));
  }
}
