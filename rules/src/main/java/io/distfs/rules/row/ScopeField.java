package io.distfs.rules.row;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.Right;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.UserMapping;
import java.util.stream.Stream;

/**
 * A scope within the row of a key, token or session; bytes in docs/internals/metadata.md.
 * Stateless.
 */
public final class ScopeField {
  private static final int VERSION = 1;
  private static final int UNMAPPED = 0;
  private static final int SQUASH_ROOT = 1;
  private static final int USER = 2;

  private ScopeField() {}

  /** By itself, for the audit log. */
  public static ByteString encode(Scope scope) {
    return ByteString.wrap(write(new ValueWriter(VERSION, Long.BYTES + 2), scope).toBytes());
  }

  public static Scope decode(ByteString value) {
    return read(new ValueReader("scope", VERSION, value.toByteArray()));
  }

  static ValueWriter write(ValueWriter out, Scope scope) {
    out.i64(scope.root().value()).u8(Right.maskOf(scope.rights()));
    switch (scope.mapping()) {
      case UserMapping.None _ -> out.u8(UNMAPPED);
      case UserMapping.SquashRoot _ -> out.u8(SQUASH_ROOT);
      case UserMapping.User(Credentials user) -> {
        out.u8(USER).i32(user.uid()).i32(user.gid()).i32(user.groups().size());
        user.groups().forEach(out::i32);
      }
    }
    return out;
  }

  static Scope read(ValueReader in) {
    try {
      return new Scope(new InodeId(in.i64()), Right.ofMask(in.u8()), readMapping(in));
    } catch (IllegalArgumentException e) {
      throw new CorruptStateException("stored scope: " + e.getMessage());
    }
  }

  private static UserMapping readMapping(ValueReader in) {
    int tag = in.u8();
    return switch (tag) {
      case UNMAPPED -> UserMapping.none();
      case SQUASH_ROOT -> new UserMapping.SquashRoot();
      case USER ->
          new UserMapping.User(
              new Credentials(
                  in.i32(),
                  in.i32(),
                  Stream.generate(in::i32).limit(in.count(UserMapping.User.GROUPS_MAX)).toList()));
      default -> throw new CorruptStateException("stored scope with the unknown mapping " + tag);
    };
  }
}
