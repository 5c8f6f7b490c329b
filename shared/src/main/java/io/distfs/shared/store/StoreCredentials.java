package io.distfs.shared.store;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.input.TypedText;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** The key pair that signs requests to an object store. No message contains either key. */
public record StoreCredentials(String accessKey, String secretKey) {
  private static final String ACCESS_KEY = "access-key";
  private static final String SECRET_KEY = "secret-key";
  private static final int KEY_CHARACTERS_MAX = 1024;
  private static final int FILE_BYTES_MAX = 64 * 1024;
  private static final Pattern COMMENT = Pattern.compile("\\h#.*");

  /**
   * Reads the lines {@code access-key: …} and {@code secret-key: …}.
   *
   * @throws FsException EINVAL
   */
  public static StoreCredentials parse(byte[] file) {
    if (file.length > FILE_BYTES_MAX) {
      throw malformed("is larger than " + FILE_BYTES_MAX + " bytes");
    }
    Map<String, String> keys = new HashMap<>();
    for (String line : SecretFile.lines(file)) {
      String[] parts = line.split("[:=]", 2);
      String name = TypedText.bare(parts[0]).toLowerCase(Locale.ROOT).replace('_', '-');
      if (parts.length < 2 || !(name.equals(ACCESS_KEY) || name.equals(SECRET_KEY))) {
        throw malformed("has an unknown line");
      }
      if (keys.put(name, TypedText.bare(COMMENT.matcher(parts[1]).replaceFirst(""))) != null) {
        throw malformed("has " + name + " twice");
      }
    }
    var credentials = new StoreCredentials(required(keys, ACCESS_KEY), required(keys, SECRET_KEY));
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

  private static String required(Map<String, String> keys, String name) {
    String key = keys.getOrDefault(name, "");
    if (key.isEmpty()) {
      throw malformed("has no " + name);
    }
    if (TypedText.isHalfQuoted(key)) {
      throw malformed("has an unmatched quotation mark in its " + name);
    }
    return key;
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

  private static FsException malformed(String cause) {
    return new FsException(
        Errno.EINVAL,
        "the credentials file "
            + cause
            + "; write the two lines 'access-key: KEY' and 'secret-key: KEY'");
  }
}
