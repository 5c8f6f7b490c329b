package io.distfs.shared.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Query;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.Function;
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

  @Test
  void formerTagOfGetFileMapsIsDecoded() {
    byte[] sent = requireNonNull(WireExamples.of("previous").get("query/get-file-maps"));

    assertThat(QueryCodec.MESSAGE.decode(ByteBuffer.wrap(sent)))
        .isEqualTo(new Query.GetFileMaps(List.of(new InodeId(34), InodeId.ROOT)));
  }

  @Test
  void retiredTagsGetAnErrorWithTheRemedy() {
    assertThat(WireExamples.of("retired"))
        .isNotEmpty()
        .allSatisfy(
            (name, sent) -> {
              Function<ByteBuffer, ?> decoder =
                  name.startsWith("query/")
                      ? QueryCodec.MESSAGE::decode
                      : LeaseCodec.ANSWER::decode;
              assertThatThrownBy(() -> decoder.apply(ByteBuffer.wrap(sent)))
                  .isInstanceOfSatisfying(
                      FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EBADMSG))
                  .hasMessageContaining("is retired: its sender is older than 0.4.0; upgrade it");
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
