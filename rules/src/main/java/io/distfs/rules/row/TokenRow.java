package io.distfs.rules.row;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.ScopedKey;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.IssuedToken;
import org.jspecify.annotations.Nullable;

/**
 * A token in {@link Table#META}; bytes in docs/internals/metadata.md. Immutable.
 *
 * @param secretSha256 of its secret, which the cluster does not know
 * @param scope that its keys get, or null; stored in format version 2
 */
public record TokenRow(IssuedToken token, ByteString secretSha256, @Nullable Scope scope) {
  private static final int VERSION = 1;
  private static final int VERSION_SCOPED = 2;
  private static final int BYTES = KeyId.BYTES + 1 + Long.BYTES + 2 * Integer.BYTES;

  /** Without a scope. */
  public TokenRow(IssuedToken token, ByteString secretSha256) {
    this(token, secretSha256, null);
  }

  /** What a key with this number gets by it. */
  public KeyHolder.Mount holder(int keyNumber) {
    return new KeyHolder.Mount(
        token.role() == Token.Role.READ_ONLY_MOUNT,
        scope == null ? null : new ScopedKey(keyNumber, scope));
  }

  public byte[] encode() {
    ValueWriter out =
        scope == null
            ? new ValueWriter(VERSION, BYTES)
            : ScopeField.write(new ValueWriter(VERSION_SCOPED, BYTES), scope);
    return out.u8(token.role().number())
        .time(token.end())
        .i32(token.usesLeft())
        .rest(secretSha256)
        .toBytes();
  }

  public static TokenRow decode(int number, byte[] value) {
    boolean isScoped = value.length > 0 && value[0] == VERSION_SCOPED;
    ValueReader in = new ValueReader("token", isScoped ? VERSION_SCOPED : VERSION, value);
    Scope scope = isScoped ? ScopeField.read(in) : null;
    int role = in.u8();
    Timestamp end = in.time();
    int usesLeft = in.count(IssuedToken.ANY_NUMBER);
    try {
      ByteString hash = new KeyId(ByteString.wrap(in.rest())).sha256(); // has its length
      return new TokenRow(new IssuedToken(number, Token.Role.of(role), end, usesLeft), hash, scope);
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
