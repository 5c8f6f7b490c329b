package io.distfs.server.object;

import static java.util.stream.Collectors.toMap;

import java.util.Map;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;

/** Parses the format of {@code ~/.aws/credentials} and {@code ~/.aws/config}. Stateless. */
public final class AwsProfiles {
  private AwsProfiles() {}

  /**
   * The settings of each profile, by its name.
   *
   * @throws IllegalArgumentException if a line is malformed; the message may quote it
   */
  public static Map<String, Map<String, String>> parse(String text) {
    // Each type skips the other's section headers: [NAME] and [profile NAME].
    ProfileFile.Aggregator both = ProfileFile.aggregator();
    for (ProfileFile.Type type : ProfileFile.Type.values()) {
      both.addFile(ProfileFile.builder().type(type).content(text).build());
    }
    return both.build().profiles().values().stream()
        .collect(toMap(Profile::name, Profile::properties));
  }
}
