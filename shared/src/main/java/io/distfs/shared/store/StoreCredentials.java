package io.distfs.shared.store;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;

/**
 * The key pair that signs requests to an object store. No message contains either key.
 *
 * @param sessionToken empty unless the credentials are temporary
 */
public record StoreCredentials(String accessKey, String secretKey, String sessionToken) {
  /** The longest session token. */
  public static final int TOKEN_CHARACTERS_MAX = 16_384;

  private static final String ACCESS_KEY = "access-key";
  private static final String SECRET_KEY = "secret-key";
  private static final int KEY_CHARACTERS_MAX = 1024;

  /** Long-term credentials. */
  public StoreCredentials(String accessKey, String secretKey) {
    this(accessKey, secretKey, "");
  }

  /** Whether they expire. */
  public boolean isTemporary() {
    return !sessionToken.isEmpty();
  }

  /** Throws EINVAL unless each key has a valid form. */
  public void validate() {
    validateKey(ACCESS_KEY, accessKey, KEY_CHARACTERS_MAX);
    validateKey(SECRET_KEY, secretKey, KEY_CHARACTERS_MAX);
    if (isTemporary()) {
      validateKey("session token", sessionToken, TOKEN_CHARACTERS_MAX);
    }
  }

  @Override
  public String toString() {
    return "StoreCredentials[hidden]";
  }

  private static void validateKey(String name, String key, int charactersMax) {
    if (key.isEmpty()
        || key.length() > charactersMax
        || key.chars().anyMatch(letter -> letter <= ' ' || letter > '~')) {
      throw new FsException(
          Errno.EINVAL,
          "the %s must be 1 to %d printable ASCII characters without blanks; copy it again"
              .formatted(name, charactersMax));
    }
  }
}
