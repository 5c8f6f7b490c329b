package io.distfs.shared.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.FsException;
import io.distfs.shared.inspect.InspectCodec;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class UnionTest {
  private sealed interface Shape {}

  private record Dot() implements Shape {}

  private record Line(int length) implements Shape {}

  private static final Codec<Line> SHORT_LINE = io -> new Line(io.u8(Line::length));
  private static final Codec<Line> LONG_LINE = io -> new Line(io.u16(Line::length));

  private static final Union<Shape> SHAPE =
      Union.of("shape", Shape.class)
          .add(1, Dot.class, _ -> new Dot())
          .add(2, Line.class, SHORT_LINE)
          .addIf(3, Line.class, line -> line.length() > 255, LONG_LINE)
          .retire(4)
          .build();

  @Test
  void everyRecordOfEveryUnionHasATag() throws IOException, ReflectiveOperationException {
    List<Union<?>> unions = new ArrayList<>(unionsBeside(Union.class));
    unions.addAll(unionsBeside(InspectCodec.class));

    assertThat(unions).contains(MutationCodec.MUTATION);
    assertThat(unions.stream().flatMap(UnionTest::untagged)).as("records without a tag").isEmpty();
  }

  @Test
  void aConditionalTagAloneDoesNotCoverItsRecord() {
    Union<Shape> partial =
        Union.of("shape", Shape.class).addIf(3, Line.class, _ -> false, LONG_LINE).build();

    assertThat(untagged(partial)).containsExactlyInAnyOrder(Dot.class, Line.class);
    assertThatThrownBy(() -> partial.write(new WireWriter(), new Line(1)))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("Line");
  }

  @Test
  void aConditionalTagOverridesThePlainOne() {
    WireCodec<Shape> message = WireCodec.of("message", SHAPE);

    assertThat(message.encode(new Line(5))).isEqualTo(bytes(2, 5));
    assertThat(message.encode(new Line(256))).isEqualTo(bytes(3, 0, 1));
    assertThat(message.decode(bytes(3, 0, 1))).isEqualTo(new Line(256));
  }

  @Test
  void aTagCannotBeUsedTwice() {
    Union.Builder<Shape> table = Union.of("shape", Shape.class).addAll(SHAPE).retire(9);

    for (int tag : List.of(1, 9)) {
      assertThatThrownBy(() -> table.add(tag, Line.class, SHORT_LINE))
          .hasMessage("shape: tag %d is taken", tag);
    }
  }

  @Test
  void unknownRetiredAndExcludedTagsAreRejectedByName() {
    assertRejected(SHAPE, bytes(5), "shape: want a known tag, have 5");
    assertRejected(SHAPE, bytes(4), "shape 4 is retired");
    assertRejected(
        SHAPE.except("part", Set.of(Line.class)), bytes(3), "part: want a known tag, have 3");
  }

  private static void assertRejected(Codec<Shape> codec, ByteBuffer bytes, String why) {
    assertThatThrownBy(() -> WireCodec.of("message", codec).decode(bytes))
        .isInstanceOf(FsException.class)
        .hasMessageContaining("message refused before byte 1: " + why);
  }

  private static ByteBuffer bytes(int... values) {
    WireWriter writer = new WireWriter();
    for (int value : values) {
      writer.u8(value);
    }
    return writer.toBuffer();
  }

  private static Stream<Class<?>> untagged(Union<?> union) {
    return RoundTripTest.recordsOf(union.type()).filter(record -> !union.covers(record));
  }

  /** The constants of the codecs in this class's package. */
  private static List<Union<?>> unionsBeside(Class<?> neighbour)
      throws IOException, ReflectiveOperationException {
    String name = neighbour.getPackageName();
    Path sources =
        Path.of(System.getProperty("distfs.root"), "shared/src/main/java", name.replace('.', '/'));
    List<Union<?>> unions = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(sources, "*Codec.java")) {
      for (Path file : files) {
        Class<?> codec =
            Class.forName(name + "." + file.getFileName().toString().replace(".java", ""));
        for (Field field : codec.getDeclaredFields()) {
          if (field.getType() == Union.class) {
            field.setAccessible(true);
            unions.add((Union<?>) field.get(null));
          }
        }
      }
    }
    return unions;
  }
}
