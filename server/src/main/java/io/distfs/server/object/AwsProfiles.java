package io.distfs.server.object;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toMap;

import java.net.URLEncoder;
import java.util.Map;
import java.util.regex.Pattern;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;

/** Parses the format of {@code ~/.aws/credentials} and {@code ~/.aws/config}. Stateless. */
public final class AwsProfiles {
  /** The credentials file writes {@code [NAME]}, and the other one {@code [profile NAME]}. */
  private static final Pattern SECTION = Pattern.compile("(?m)^\\[\\h*(?:profile\\h+)?(.*?)\\h*]");

  private AwsProfiles() {}

  /**
   * The settings of each profile, by its URL-encoded name.
   *
   * @throws IllegalArgumentException if a line is malformed; the message may quote it
   */
  public static Map<String, Map<String, String>> parse(String text) {
    // The SDK skips a profile whose name has other characters than those of a URL, such as a space.
    // Its keys would then be missing, or another profile's be taken for the only ones.
    String encoded =
        SECTION
            .matcher(text)
            .replaceAll(section -> "[" + URLEncoder.encode(section.group(1), UTF_8) + "]");
    return ProfileFile.builder()
        .type(ProfileFile.Type.CREDENTIALS)
        .content(encoded)
        .build()
        .profiles()
        .values()
        .stream()
        .collect(toMap(Profile::name, Profile::properties));
  }
}
