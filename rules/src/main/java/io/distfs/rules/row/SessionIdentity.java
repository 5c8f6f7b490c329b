package io.distfs.rules.row;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyId;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Who a session is; written once, in {@link Table#SESSION}. Immutable.
 *
 * @param nonce its opener's random number: opening twice with it gives one session
 * @param opened when
 * @param client who it is, for people
 * @param key the key that opened it, or null; stored in format version 2
 */
public record SessionIdentity(
    SessionId session, UUID nonce, Timestamp opened, ByteString client, @Nullable KeyId key) {
  private static final int VERSION = 1;
  private static final int VERSION_BOUND = 2;
  private static final int FIXED_BYTES = 28;

  public byte[] encode() {
    int bytes = FIXED_BYTES + client.length();
    ValueWriter out =
        key == null
            ? new ValueWriter(VERSION, bytes)
            : new ValueWriter(VERSION_BOUND, Integer.BYTES + KeyId.BYTES + bytes)
                .bytes(key.sha256());
    return out.i64(nonce.getMostSignificantBits())
        .i64(nonce.getLeastSignificantBits())
        .time(opened)
        .rest(client)
        .toBytes();
  }

  public static SessionIdentity decode(SessionId session, byte[] value) {
    boolean bound = value.length > 0 && value[0] == VERSION_BOUND;
    ValueReader in = new ValueReader("session identity", bound ? VERSION_BOUND : VERSION, value);
    KeyId key = bound ? new KeyId(in.bytes()) : null;
    return new SessionIdentity(
        session, new UUID(in.i64(), in.i64()), in.time(), ByteString.wrap(in.rest()), key);
  }
}
