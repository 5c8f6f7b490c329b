package io.distfs.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Programs compiled against a released client library still link. Each release has a listing, taken
 * from its jar and never edited: a paragraph per public class, a line per public member. That of
 * 0.1.0 has all public classes; later ones have the supported types. See {@link ApiListing}.
 */
class ReleasedApiTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"api-0a000d2a.txt", "api-8b5a74b5.txt", "api-ea7bda5f.txt", "api-40d6a3be.txt"})
  void everyReleasedClassAndMemberIsStillPublic(String listing)
      throws IOException, ClassNotFoundException {
    List<String> missing = new ArrayList<>();
    for (String paragraph : read(listing).split("\n\n", -1)) {
      List<String> lines = paragraph.lines().map(String::strip).toList();
      Class<?> type = Class.forName(lines.getFirst(), false, getClass().getClassLoader());
      assertThat(type).isPublic();
      Set<String> present = ApiListing.members(type);
      lines.stream()
          .skip(1)
          .filter(member -> !present.contains(member))
          .forEach(member -> missing.add(type.getName() + " " + member));
    }
    assertThat(missing).as("released members: keep them, deprecated if unused").isEmpty();
  }

  private static String read(String listing) throws IOException {
    try (InputStream in = requireNonNull(ReleasedApiTest.class.getResourceAsStream(listing))) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
