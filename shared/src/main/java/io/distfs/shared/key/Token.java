package io.distfs.shared.key;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/**
 * What a machine shows once, so that the cluster takes its key: a number, a secret, and servers to
 * go to. Immutable.
 *
 * <p>Only {@link #text} tells the secret. The cluster keeps but its SHA-256.
 *
 * @param number by which the cluster knows it
 * @param secret 16 random bytes
 * @param servers where to go, at most three
 * @param isScoped whether its keys get a {@link Scope}; clients that know none reject its text
 */
public record Token(
    Role role, int number, ByteString secret, List<Server> servers, boolean isScoped) {
  /** Length of the secret. */
  public static final int SECRET_BYTES = 16;

  /** Greatest number of servers in it: it is pasted, and sometimes typed. */
  public static final int SERVERS_MAX = 3;

  public Token {
    role = role.shown();
    servers = List.copyOf(servers);
    if (secret.length() != SECRET_BYTES || servers.size() > SERVERS_MAX) {
      throw new IllegalArgumentException(
          "token with a secret of " + secret + " and " + servers.size() + " servers");
    }
  }

  /** What the holder of a token may have his machine be. */
  public enum Role {
    /** It mounts, and is root on all files. */
    MOUNT(1, "mount"),
    /** It is one of the servers. */
    SERVER(2, "server"),

    /** It mounts, and changes nothing. Only the cluster knows: the token itself says MOUNT. */
    READ_ONLY_MOUNT(3, "read-only mount");

    private final int number;
    private final String word;

    Role(int number, String word) {
      this.number = number;
      this.word = word;
    }

    /** The role in the token's text, which clients of every version can read. */
    public Role shown() {
      return this == READ_ONLY_MOUNT ? MOUNT : this;
    }

    /** The number in formats. */
    public int number() {
      return number;
    }

    /** As people say it. */
    public String word() {
      return word;
    }

    /**
     * The role of a number in formats.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static Role of(int number) {
      for (Role role : values()) {
        if (role.number == number) {
          return role;
        }
      }
      throw new IllegalArgumentException("want a role of a token, have " + number);
    }
  }

  /**
   * A server to go to.
   *
   * @param keyStart the first {@link #KEY_BYTES} bytes of its {@link KeyId}
   */
  public record Server(HostPort address, ByteString keyStart) {
    /** So many bytes nobody finds another key for. */
    public static final int KEY_BYTES = 16;

    /** A server with its whole key. */
    public static Server of(HostPort address, KeyId key) {
      return new Server(address, key.sha256().slice(0, KEY_BYTES));
    }

    /** Whether it is the server's key. */
    public boolean has(KeyId key) {
      return key.sha256().slice(0, KEY_BYTES).equals(keyStart);
    }
  }

  /**
   * Finds the token in pasted or saved text, where it may be quoted or wrapped.
   *
   * @throws FsException EINVAL with what is wrong, and never with the text
   */
  public static Token parse(String text) {
    return TokenScanner.find(text);
  }

  /** As people pass it on. Whoever reads it can use it. */
  public String text() {
    return TokenText.of(this);
  }

  /** What the cluster keeps of the secret. */
  public ByteString secretSha256() {
    return sha256(secret);
  }

  /** What the cluster keeps of a secret. */
  public static ByteString sha256(ByteString secret) {
    try {
      return ByteString.wrap(MessageDigest.getInstance("SHA-256").digest(secret.toByteArray()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  /** Which token; never its secret. */
  @Override
  public String toString() {
    return role.word() + " token " + number;
  }
}
