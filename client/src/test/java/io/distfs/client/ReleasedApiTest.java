package io.distfs.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Programs compiled against the supported types of the previous release still link. The listing is
 * taken from that release's jar and never edited: a paragraph per type, a line per public member.
 * See {@link ApiListing}.
 */
class ReleasedApiTest {
  private static final String LISTING = "api-40d6a3be.txt";

  @Test
  void everyReleasedClassAndMemberIsStillPublic() throws IOException, ClassNotFoundException {
    List<String> missing = new ArrayList<>();
    for (String paragraph : read(LISTING).split("\n\n", -1)) {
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
