package io.distfs.shared.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The {@link WireExamples} are what the codecs write and read, byte for byte. */
class WireExamplesTest {
  private static final List<String> GROUPS =
      List.of(
          "command",
          "outcome",
          "query",
          "answer",
          "session",
          "block",
          "cluster",
          "verify",
          "lock",
          "maintenance",
          "access",
          "healing",
          "trash",
          "lease");

  @Test
  void everyExampleIsWhatTheCodecWrites() {
    Map<String, byte[]> examples = examples();
    for (Sample<?> sample : Samples.all()) {
      byte[] example = examples.get(sample.name());
      assertThat(example).as("example of %s", sample.name()).isNotNull();
      assertThat(hex(sample.encode())).as(sample.name()).isEqualTo(hex(ByteBuffer.wrap(example)));
    }
  }

  @Test
  void everyExampleReadsAsItsMessage() {
    Map<String, byte[]> examples = examples();
    for (Sample<?> sample : Samples.all()) {
      byte[] example = examples.get(sample.name());
      assertThat(sample.decode(ByteBuffer.wrap(example)))
          .as(sample.name())
          .isEqualTo(sample.value());
    }
  }

  @Test
  void thereIsNoExampleThatIsNotChecked() {
    assertThat(examples().keySet())
        .containsExactlyInAnyOrderElementsOf(
            Samples.all().stream().map(Sample::name).collect(Collectors.toSet()));
  }

  /** Examples of the messages; those of frames are the transport's own. */
  private static Map<String, byte[]> examples() {
    Map<String, byte[]> examples = new LinkedHashMap<>();
    GROUPS.forEach(group -> examples.putAll(WireExamples.of(group)));
    return examples;
  }

  private static String hex(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(buffer.position(), bytes);
    return HexFormat.ofDelimiter(" ").formatHex(bytes);
  }
}
