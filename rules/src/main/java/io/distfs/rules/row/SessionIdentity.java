package io.distfs.rules.row;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.ScopedKey;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Who a session is; written once, in {@link Table#SESSION}. Immutable.
 *
 * @param nonce its opener's random number: opening twice with it gives one session
 * @param opened when
 * @param client who it is, for people
 * @param key the key that opened it, or null; stored in format version 2
 * @param scoped the same key if it has a scope, or null; stored in format version 3
 */
public record SessionIdentity(
    SessionId session,
    UUID nonce,
    Timestamp opened,
    ByteString client,
    @Nullable KeyId key,
    @Nullable ScopedKey scoped) {
  private static final int VERSION = 1;
  private static final int VERSION_BOUND = 2;
  private static final int VERSION_SCOPED = 3;
  private static final int FIXED_BYTES = 28;

  /** Without a scope. */
  public SessionIdentity(
      SessionId session, UUID nonce, Timestamp opened, ByteString client, @Nullable KeyId key) {
    this(session, nonce, opened, client, key, null);
  }

  public byte[] encode() {
    int bytes = FIXED_BYTES + client.length();
    ValueWriter out =
        key == null
            ? new ValueWriter(VERSION, bytes)
            : new ValueWriter(
                    scoped == null ? VERSION_BOUND : VERSION_SCOPED,
                    Integer.BYTES + KeyId.BYTES + bytes)
                .bytes(key.sha256());
    if (scoped != null) {
      ScopeField.write(out.i32(scoped.number()), scoped.scope());
    }
    return out.i64(nonce.getMostSignificantBits())
        .i64(nonce.getLeastSignificantBits())
        .time(opened)
        .rest(client)
        .toBytes();
  }

  public static SessionIdentity decode(SessionId session, byte[] value) {
    int version = value.length == 0 ? VERSION : Math.clamp(value[0], VERSION, VERSION_SCOPED);
    ValueReader in = new ValueReader("session identity", version, value);
    KeyId key = version >= VERSION_BOUND ? new KeyId(in.bytes()) : null;
    ScopedKey scoped =
        version == VERSION_SCOPED ? new ScopedKey(in.i32(), ScopeField.read(in)) : null;
    return new SessionIdentity(
        session, new UUID(in.i64(), in.i64()), in.time(), ByteString.wrap(in.rest()), key, scoped);
  }
}
