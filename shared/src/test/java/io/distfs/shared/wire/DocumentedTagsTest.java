package io.distfs.shared.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The manual lists exactly the tags that the decoders know. */
final class DocumentedTagsTest {
  @Test
  void mutations() throws IOException {
    assertDocumented("mutation", MutationCodec.MUTATION::read);
  }

  @Test
  void results() throws IOException {
    assertDocumented("result", ResultCodec.RESULT::read);
  }

  @Test
  void queries() throws IOException {
    assertDocumented("query", QueryCodec.QUERY::read);
  }

  @Test
  void responses() throws IOException {
    assertDocumented("response", AnswerCodec.ANSWER::read);
  }

  private static void assertDocumented(String table, Consumer<WireReader> decoder)
      throws IOException {
    List<Integer> known =
        IntStream.range(0, 256).filter(tag -> knows(decoder, tag)).boxed().toList();

    assertThat(WirePage.rows("| tag | " + table + " |"))
        .map(row -> Integer.valueOf(row.substring(1, row.indexOf('|', 1)).strip()))
        .containsExactlyInAnyOrderElementsOf(known);
  }

  /** A known tag without its fields fails too, but for another reason. */
  private static boolean knows(Consumer<WireReader> decoder, int tag) {
    try {
      decoder.accept(new WireReader("probe", ByteBuffer.wrap(new byte[] {(byte) tag})));
      return true;
    } catch (FsException e) {
      return !e.detail().contains("want a known tag");
    }
  }
}
