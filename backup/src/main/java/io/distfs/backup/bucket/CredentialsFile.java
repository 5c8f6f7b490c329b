package io.distfs.backup.bucket;

import io.distfs.server.object.AwsProfiles;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.input.TypedText;
import io.distfs.shared.store.SecretFile;
import io.distfs.shared.store.StoreCredentials;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds a key pair in a file as DistFS documents it, or as the AWS tools save it: profiles, shell
 * variables, the JSON of the command line and the CSV of the console. No message quotes the file.
 * Not thread-safe.
 */
public final class CredentialsFile {
  private static final String DEFAULT_PROFILE = "default";
  private static final String UNKNOWN_LINE = "has an unknown line";
  private static final Pattern COMMENT = Pattern.compile("\\h[#;].*");

  /** After what sh, cmd and PowerShell put before a variable. */
  private static final Pattern ASSIGNMENT =
      Pattern.compile("(?i)(?:(?:export|set)\\h+|\\$env:)?([^:=]*)[:=](.*)");

  /** With its names in all forms, reduced to lowercase letters and without a leading "aws". */
  private enum Field {
    ACCESS_KEY("access-key", "accesskey", "accesskeyid"),
    SECRET_KEY("secret-key", "secretkey", "secretaccesskey"),
    SESSION_TOKEN("session token", "sessiontoken", "securitytoken");

    private final String label;
    private final String shortName;
    private final String longName;

    Field(String label, String shortName, String longName) {
      this.label = label;
      this.shortName = shortName;
      this.longName = longName;
    }

    static Optional<Field> named(String name) {
      String bare = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "").replaceFirst("^aws", "");
      return Stream.of(values())
          .filter(field -> field.shortName.equals(bare) || field.longName.equals(bare))
          .findFirst();
    }
  }

  private final Map<String, Map<Field, String>> profiles = new HashMap<>();

  private CredentialsFile() {}

  /**
   * The validated credentials in a file's content.
   *
   * @throws FsException EINVAL with the cause
   */
  public static StoreCredentials parse(byte[] bytes) {
    CredentialsFile file = new CredentialsFile();
    List<String> lines = SecretFile.lines(bytes);
    if (SecretFile.isJson(lines)) {
      file.readJson(SecretFile.json(lines).orElseThrow(() -> malformed("is not valid JSON")));
    } else if (!lines.isEmpty()
        && cells(lines.getFirst()).stream().flatMap(cell -> Field.named(cell).stream()).count()
            > 1) {
      file.readTable(lines);
    } else if (lines.stream().anyMatch(CredentialsFile::isRestOfWrappedKey)) {
      throw malformed(UNKNOWN_LINE);
    } else if (lines.stream().anyMatch(line -> line.startsWith("["))) {
      file.readProfiles(lines);
    } else {
      file.readAssignments(lines);
    }
    Map<Field, String> keys = file.chosenProfile();
    StoreCredentials credentials =
        new StoreCredentials(
            required(keys, Field.ACCESS_KEY),
            required(keys, Field.SECRET_KEY),
            keys.getOrDefault(Field.SESSION_TOKEN, ""));
    credentials.validate();
    return credentials;
  }

  private void readJson(Map<?, ?> object) {
    object.forEach(
        (name, value) -> {
          if (value instanceof Map<?, ?> inner) {
            readJson(inner);
          } else if (value instanceof String text) {
            put(DEFAULT_PROFILE, String.valueOf(name), text);
          }
        });
  }

  private void readTable(List<String> lines) {
    List<String> names = cells(lines.getFirst());
    List<String> values = cells(lines.getLast());
    if (lines.size() != 2 || names.size() != values.size()) {
      throw malformed("is a table without exactly one row that fits its header");
    }
    for (int column = 0; column < names.size(); column++) {
      put(DEFAULT_PROFILE, names.get(column), values.get(column));
    }
  }

  /** Spreadsheets save semicolons or tabs in some languages. No key has any of these. */
  private static List<String> cells(String line) {
    return List.of(line.split("[,;\t]", -1));
  }

  private void readProfiles(List<String> lines) {
    try {
      AwsProfiles.parse(String.join("\n", lines))
          .forEach(
              (profile, settings) -> settings.forEach((name, value) -> put(profile, name, value)));
    } catch (IllegalArgumentException _) { // its message may quote a key
      throw malformed(UNKNOWN_LINE);
    }
  }

  private void readAssignments(List<String> lines) {
    for (String line : lines) {
      Matcher assignment = ASSIGNMENT.matcher(withoutComment(line));
      if (assignment.matches()) {
        put(DEFAULT_PROFILE, assignment.group(1), assignment.group(2));
      } else if (!line.startsWith(";") && !withoutComment(line).matches("---|\\.\\.\\.")) {
        throw malformed(UNKNOWN_LINE);
      }
    }
  }

  private static String withoutComment(String line) {
    return COMMENT.matcher(line).replaceFirst("").strip();
  }

  /** The rest of a key in Base64 that an editor has wrapped would pass for another setting. */
  private static boolean isRestOfWrappedKey(String line) {
    return withoutComment(line).matches("[\\p{Alnum}+/]*=+")
        && Field.named(withoutComment(line)).isEmpty();
  }

  /** Other settings, such as a region, are ignored. */
  private void put(String profile, String name, String value) {
    Field.named(name)
        .ifPresent(
            field -> {
              if (profiles
                      .computeIfAbsent(profile, _ -> new EnumMap<>(Field.class))
                      .put(field, TypedText.bare(value))
                  != null) {
                throw malformed("has " + field.label + " twice");
              }
            });
  }

  private Map<Field, String> chosenProfile() {
    if (profiles.size() > 1 && !profiles.containsKey(DEFAULT_PROFILE)) {
      throw new FsException(
          Errno.EINVAL,
          "the credentials file has several profiles, and none is 'default'; pass one as 'aws configure export-credentials --profile NAME' prints it");
    }
    return profiles.getOrDefault(
        DEFAULT_PROFILE, profiles.values().stream().findFirst().orElse(Map.of()));
  }

  private static String required(Map<Field, String> keys, Field field) {
    String key = keys.getOrDefault(field, "");
    if (key.isEmpty()) {
      throw malformed("has no " + field.label);
    }
    if (TypedText.isHalfQuoted(key)) {
      throw malformed("has an unmatched quotation mark in its " + field.label);
    }
    return key;
  }

  private static FsException malformed(String cause) {
    return new FsException(
        Errno.EINVAL,
        "the credentials file "
            + cause
            + "; write the two lines 'access-key: KEY' and 'secret-key: KEY'");
  }
}
