package io.distfs.shared.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {
  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void byteOrderMarkSelectsTheEncodingAndSurvivesAnEdit(Charset encoding) {
    TextFile file = TextFile.decode("\ufeffJürgen\r\n".getBytes(encoding));
    assertThat(file.text()).isEqualTo("Jürgen\r\n");
    assertThat(file.edited(text -> "a" + text)).isEqualTo("\ufeffaJürgen\r\n".getBytes(encoding));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a", "Jürgen"})
  void fileWithoutAMarkIsUtf8(String text) {
    assertThat(TextFile.decode(text.getBytes(StandardCharsets.UTF_8)).text()).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
  void utf16WithoutAMarkIsRefusedWithoutQuotingIt(Charset encoding) {
    assertThatThrownBy(() -> TextFile.decode("HUSH".getBytes(encoding)))
        .hasMessageEndingWith("as UTF-16 without a byte order mark does; save it as UTF-8")
        .hasMessageNotContaining("H")
        .hasNoCause();
  }
}
