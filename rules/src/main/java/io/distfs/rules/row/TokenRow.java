package io.distfs.rules.row;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.IssuedToken;

/**
 * A token in {@link Table#META}; bytes in docs/internals/metadata.md. Immutable.
 *
 * @param secretSha256 of its secret, which the cluster does not know
 */
public record TokenRow(IssuedToken token, ByteString secretSha256) {
  private static final int VERSION = 1;
  private static final int BYTES = KeyId.BYTES + 1 + Long.BYTES + 2 * Integer.BYTES;

  public byte[] encode() {
    return new ValueWriter(VERSION, BYTES)
        .u8(token.role().number())
        .time(token.end())
        .i32(token.usesLeft())
        .rest(secretSha256)
        .toBytes();
  }

  public static TokenRow decode(int number, byte[] value) {
    ValueReader in = new ValueReader("token", VERSION, value);
    int role = in.u8();
    Timestamp end = in.time();
    int usesLeft = in.count(IssuedToken.ANY_NUMBER);
    try {
      ByteString hash = new KeyId(ByteString.wrap(in.rest())).sha256(); // has its length
      return new TokenRow(new IssuedToken(number, Token.Role.of(role), end, usesLeft), hash);
    } catch (IllegalArgumentException e) {
      throw new CorruptStateException("stored token: " + e.getMessage());
    }
  }

  /** Why somebody with that secret does not come in by it now; OK if he does. */
  public Errno refusal(ByteString hash, Timestamp now) {
    if (!secretSha256.equals(hash)) { // how long it takes tells of the hash, and not of the secret
      return Errno.EACCES;
    }
    if (token.hasEnded(now)) {
      return Errno.ETIMEDOUT;
    }
    return token.usesLeft() == 0 ? Errno.EPERM : Errno.OK;
  }

  /** Whether nobody comes in by it any more. */
  public boolean isOver(Timestamp now) {
    return token.hasEnded(now) || token.usesLeft() == 0;
  }
}
