package io.distfs.shared.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Peers of the last release are still understood. {@code RequestAccessTest} checks that each kind
 * has its handler, and {@link WireExamplesTest} the bytes behind the tags.
 */
final class ReleasedWireTest {
  private static final Pattern NUMBER = Pattern.compile("\\d+");

  @Test
  void everyKindAndTagThatTheLastReleaseSendsIsDecoded() throws IOException {
    Map<String, SortedSet<Integer>> known = WireListing.known();

    assertThat(lines("/wire/sent-by-40d6a3be.txt"))
        .isNotEmpty()
        .allSatisfy(
            line -> {
              String subject = line.substring(0, line.indexOf(':'));
              List<Integer> sent =
                  NUMBER
                      .matcher(line.substring(subject.length()))
                      .results()
                      .map(number -> Integer.valueOf(number.group()))
                      .toList();
              assertThat(known.get(subject)).as(subject).containsAll(sent);
            });
  }

  private static List<String> lines(String resource) throws IOException {
    try (InputStream in = requireNonNull(ReleasedWireTest.class.getResourceAsStream(resource))) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .toList();
    }
  }
}
