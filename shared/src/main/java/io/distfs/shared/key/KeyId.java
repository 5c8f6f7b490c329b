package io.distfs.shared.key;

import io.distfs.shared.Supported;
import io.distfs.shared.fs.ByteString;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.util.HexFormat;

/**
 * Which key it is: the SHA-256 of its public half. Who has proved that he holds the key is who the
 * cluster says; what certificates say of names, dates and signatures is never looked at. Immutable.
 */
@Supported
public record KeyId(ByteString sha256) {
  /** Length of a SHA-256. */
  public static final int BYTES = 32;

  public KeyId {
    if (sha256.length() != BYTES) {
      throw new IllegalArgumentException("key of " + sha256.length() + " bytes, want " + BYTES);
    }
  }

  /** Of a public key, by its X.509 encoding. */
  public static KeyId of(PublicKey key) {
    return ofEncoded(key.getEncoded());
  }

  static KeyId ofEncoded(byte[] x509) {
    try {
      return new KeyId(ByteString.wrap(MessageDigest.getInstance("SHA-256").digest(x509)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  /**
   * Of its text.
   *
   * @throws IllegalArgumentException if it is none
   */
  public static KeyId parse(String text) {
    return new KeyId(ByteString.wrap(HexFormat.of().parseHex(text)));
  }

  /** As 64 hexadecimal digits. */
  @Override
  public String toString() {
    return HexFormat.of().formatHex(sha256.toByteArray());
  }
}
