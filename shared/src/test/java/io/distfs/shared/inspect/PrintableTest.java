package io.distfs.shared.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import org.junit.jupiter.api.Test;

class PrintableTest {
  @Test
  void textStaysAndWhatCouldMisleadIsEscaped() {
    assertThat(Printable.of("büro <b>")).isEqualTo("büro <b>");
    assertThat(Printable.of("a\n\033[2J")).isEqualTo("a\\x0a\\x1b[2J");
    assertThat(Printable.of(Character.toString(0x202e))).isEqualTo("\\xe2\\x80\\xae");
    assertThat(Printable.of(ByteString.wrap(new byte[] {'a', -1, 'b', (byte) 0xc3})))
        .isEqualTo("a\\xffb\\xc3");
  }

  @Test
  void aNameHasOneSpellingHoweverOftenItIsEscaped() {
    String name = "büro\\\n" + Character.toString(0x202e);

    assertThat(Printable.of(FileName.of(name).toString())).isEqualTo(Printable.of(name));
  }
}
