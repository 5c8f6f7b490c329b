package io.distfs.shared.wire;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.AdminRequest;
import io.distfs.shared.message.IssuedToken;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.message.ScopeInfo;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** Bytes of what root asks of keys and tokens, and of the answers. Stateless. */
public final class AdminCodec {
  private static final int MAKE_TOKEN = 1;
  private static final int REVOKE_TOKEN = 2;
  private static final int LIST_TOKENS = 3;
  private static final int LIST_KEYS = 4;
  private static final int REMOVE_KEY = 5;
  private static final int ADD_MOUNT = 6;
  private static final int CHANGE_MEMBERS = 7;
  private static final int ADD_SERVER = 8;
  private static final int LIST_AUDIT = 9;
  private static final int MAKE_SCOPED_TOKEN = 10;
  private static final int LIST_SCOPES = 11;

  private static final int DONE = 1;
  private static final int NEW_TOKEN = 2;
  private static final int TOKENS = 3;
  private static final int KEYS = 4;
  private static final int ENROLLED = 5;
  private static final int AUDIT = 6;
  private static final int SCOPES = 7;

  private static final int REMOVED = 0;
  private static final int SERVER = 1;
  private static final int MOUNT = 2;
  private static final int READ_ONLY_MOUNT = 3;

  /** Number, role, end, uses. */
  private static final int TOKEN_BYTES = 4 + 1 + 12 + 4;

  /** Number, key, holder, empty name, time. */
  private static final int KEY_BYTES_MIN = 4 + KeyId.BYTES + 1 + 2 + 12;

  private AdminCodec() {}

  /** The request as a message. */
  public static ByteBuffer encode(AdminRequest request) {
    return Decoding.encode(request, AdminCodec::write);
  }

  /**
   * The request of a message.
   *
   * @throws FsException EBADMSG if the bytes are not one
   */
  public static AdminRequest decode(ByteBuffer bytes) {
    return Decoding.decode("request of an administrator", bytes, AdminCodec::read);
  }

  /** The answer as a message. */
  public static ByteBuffer encodeAnswer(AdminAnswer answer) {
    return Decoding.encode(answer, AdminCodec::write);
  }

  /**
   * The answer of a message.
   *
   * @throws FsException EBADMSG if the bytes are not one
   */
  public static AdminAnswer decodeAnswer(ByteBuffer bytes) {
    return Decoding.decode("answer to an administrator", bytes, AdminCodec::readAnswer);
  }

  private static void write(WireWriter writer, AdminRequest request) {
    switch (request) {
      case AdminRequest.MakeToken make -> {
        writer.u8(make.scope() == null ? MAKE_TOKEN : MAKE_SCOPED_TOKEN);
        writer.u8(make.role().number());
        writer.u63("seconds", make.seconds());
        writer.u31("uses", make.uses(), IssuedToken.ANY_NUMBER);
        if (make.scope() != null) {
          ScopeCodec.write(writer, make.scope());
        }
      }
      case AdminRequest.ListScopes list -> {
        writer.u8(LIST_SCOPES);
        writer.flag(list.ofTokens());
        writer.i32(list.after());
      }
      case AdminRequest.RevokeToken revoke -> {
        writer.u8(REVOKE_TOKEN);
        writer.i32(revoke.number());
      }
      case AdminRequest.ListTokens _ -> writer.u8(LIST_TOKENS);
      case AdminRequest.ListKeys list -> {
        writer.u8(LIST_KEYS);
        writer.i32(list.after());
      }
      case AdminRequest.ListAudit list -> {
        writer.u8(LIST_AUDIT);
        writer.u63("after", list.after());
      }
      case AdminRequest.RemoveKey remove -> {
        writer.u8(REMOVE_KEY);
        writer.i32(remove.number());
      }
      case AdminRequest.AddMount add -> {
        writer.u8(ADD_MOUNT);
        AccessCodec.write(writer, add.key());
        writer.text("machine", add.machine());
      }
      case AdminRequest.AddServer add -> {
        writer.u8(ADD_SERVER);
        AccessCodec.write(writer, add.key());
        writer.text("machine", add.machine());
        EnrolCodec.write(writer, add.wish());
      }
      case AdminRequest.ChangeMembers change -> {
        writer.u8(CHANGE_MEMBERS);
        MemberCodec.write(writer, change.change());
      }
    }
  }

  private static AdminRequest read(WireReader reader) {
    int tag = reader.u8();
    return switch (tag) {
      case MAKE_TOKEN, MAKE_SCOPED_TOKEN ->
          new AdminRequest.MakeToken(
              AccessCodec.readRole(reader),
              reader.u63("seconds"),
              reader.u31("uses", IssuedToken.ANY_NUMBER),
              tag == MAKE_TOKEN ? null : ScopeCodec.read(reader));
      case LIST_SCOPES -> new AdminRequest.ListScopes(reader.flag("of tokens"), reader.i32());
      case REVOKE_TOKEN -> new AdminRequest.RevokeToken(reader.i32());
      case LIST_TOKENS -> new AdminRequest.ListTokens();
      case LIST_KEYS -> new AdminRequest.ListKeys(reader.i32());
      case LIST_AUDIT -> new AdminRequest.ListAudit(reader.u63("after"));
      case REMOVE_KEY -> new AdminRequest.RemoveKey(reader.i32());
      case ADD_MOUNT ->
          new AdminRequest.AddMount(AccessCodec.readKey(reader), reader.text("machine"));
      case ADD_SERVER ->
          new AdminRequest.AddServer(
              AccessCodec.readKey(reader), reader.text("machine"), EnrolCodec.readWish(reader));
      case CHANGE_MEMBERS -> new AdminRequest.ChangeMembers(MemberCodec.readChange(reader));
      default -> throw reader.unknown("request", tag);
    };
  }

  private static void write(WireWriter writer, AdminAnswer answer) {
    switch (answer) {
      case AdminAnswer.Done _ -> writer.u8(DONE);
      case AdminAnswer.NewToken made -> {
        writer.u8(NEW_TOKEN);
        writer.text("token", made.token().text());
      }
      case AdminAnswer.Tokens list -> {
        writer.u8(TOKENS);
        TimestampCodec.write(writer, list.now());
        writer.count16("tokens", list.tokens().size(), AdminAnswer.Tokens.COUNT_MAX);
        Decoding.writeAll(writer, list.tokens(), AdminCodec::write);
      }
      case AdminAnswer.Keys list -> {
        writer.u8(KEYS);
        writer.count16("keys", list.keys().size(), AdminAnswer.Keys.COUNT_MAX);
        Decoding.writeAll(writer, list.keys(), AdminCodec::write);
      }
      case AdminAnswer.Scopes page -> {
        writer.u8(SCOPES);
        writer.count16("scopes", page.scopes().size(), AdminAnswer.Scopes.COUNT_MAX);
        page.scopes()
            .forEach(
                (number, info) -> {
                  writer.i32(number);
                  ScopeCodec.write(writer, info);
                });
      }
      case AdminAnswer.Audit page -> {
        writer.u8(AUDIT);
        AuditCodec.write(writer, page);
      }
      case AdminAnswer.Enrolled enrolled -> {
        writer.u8(ENROLLED);
        EnrolCodec.write(writer, enrolled.reply());
      }
    }
  }

  private static AdminAnswer readAnswer(WireReader reader) {
    int tag = reader.u8();
    return switch (tag) {
      case DONE -> new AdminAnswer.Done();
      case NEW_TOKEN -> new AdminAnswer.NewToken(readNewToken(reader));
      case TOKENS ->
          new AdminAnswer.Tokens(
              TimestampCodec.read(reader),
              Decoding.readAll(
                  reader,
                  reader.count16("tokens", AdminAnswer.Tokens.COUNT_MAX, TOKEN_BYTES),
                  AdminCodec::readToken));
      case KEYS ->
          new AdminAnswer.Keys(
              Decoding.readAll(
                  reader,
                  reader.count16("keys", AdminAnswer.Keys.COUNT_MAX, KEY_BYTES_MIN),
                  AdminCodec::readKey));
      case AUDIT -> AuditCodec.readPage(reader);
      case SCOPES -> readScopes(reader);
      case ENROLLED -> new AdminAnswer.Enrolled(EnrolCodec.readReply(reader));
      default -> throw reader.unknown("answer", tag);
    };
  }

  private static AdminAnswer.Scopes readScopes(WireReader reader) {
    SortedMap<Integer, ScopeInfo> scopes = new TreeMap<>();
    for (int left = reader.count16("scopes", AdminAnswer.Scopes.COUNT_MAX, Integer.BYTES);
        left > 0;
        left--) {
      scopes.put(reader.i32(), ScopeCodec.readInfo(reader));
    }
    return new AdminAnswer.Scopes(scopes);
  }

  private static Token readNewToken(WireReader reader) {
    String text = reader.text("token");
    try {
      return Token.parse(text);
    } catch (FsException e) {
      throw reader.invalid("want a token, have another text", e);
    }
  }

  private static void write(WireWriter writer, IssuedToken token) {
    writer.i32(token.number());
    writer.u8(token.role().number());
    TimestampCodec.write(writer, token.end());
    writer.u31("uses left", token.usesLeft(), IssuedToken.ANY_NUMBER);
  }

  private static IssuedToken readToken(WireReader reader) {
    return new IssuedToken(
        reader.i32(),
        AccessCodec.readRole(reader),
        TimestampCodec.read(reader),
        reader.u31("uses left", IssuedToken.ANY_NUMBER));
  }

  private static void write(WireWriter writer, KnownKey known) {
    writer.i32(known.number());
    AccessCodec.write(writer, known.key());
    switch (known.holder()) {
      case null -> writer.u8(REMOVED);
      case KeyHolder.Server server -> {
        writer.u8(SERVER);
        IdCodec.write(writer, server.id());
        MemberCodec.write(writer, Objects.requireNonNull(known.address(), "address of a server"));
      }
      case KeyHolder.Mount mount -> writer.u8(mount.readOnly() ? READ_ONLY_MOUNT : MOUNT);
    }
    writer.text("machine", known.machine());
    TimestampCodec.write(writer, known.since());
  }

  private static KnownKey readKey(WireReader reader) {
    int number = reader.i32();
    KeyId key = AccessCodec.readKey(reader);
    int kind = reader.u8();
    KeyHolder holder =
        switch (kind) {
          case REMOVED -> null;
          case SERVER -> new KeyHolder.Server(IdCodec.readServer(reader));
          case MOUNT -> new KeyHolder.Mount();
          case READ_ONLY_MOUNT -> new KeyHolder.Mount(true);
          default -> throw reader.unknown("holder of a key", kind);
        };
    HostPort address = kind == SERVER ? MemberCodec.readAddress(reader) : null;
    String machine = reader.text("machine");
    return new KnownKey(number, key, holder, address, machine, TimestampCodec.read(reader));
  }
}
