package io.distfs.shared.store;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;

/** The key pair that signs requests to an object store. No message contains either key. */
public record StoreCredentials(String accessKey, String secretKey) {
  private static final String ACCESS_KEY = "access-key";
  private static final String SECRET_KEY = "secret-key";
  private static final int KEY_CHARACTERS_MAX = 1024;

  /**
   * Reads the lines {@code access-key: …} and {@code secret-key: …}, or a file of the AWS tools.
   *
   * @throws FsException EINVAL
   */
  public static StoreCredentials parse(byte[] file) {
    StoreCredentials credentials = CredentialsFile.parse(file);
    credentials.validate();
    return credentials;
  }

  void validate() {
    validateKey(ACCESS_KEY, accessKey);
    validateKey(SECRET_KEY, secretKey);
  }

  @Override
  public String toString() {
    return "StoreCredentials[hidden]";
  }

  private static void validateKey(String name, String key) {
    if (key.isEmpty()
        || key.length() > KEY_CHARACTERS_MAX
        || key.chars().anyMatch(letter -> letter <= ' ' || letter > '~')) {
      throw new FsException(
          Errno.EINVAL,
          "the %s must be 1 to %d printable ASCII characters without blanks; copy it again"
              .formatted(name, KEY_CHARACTERS_MAX));
    }
  }
}
