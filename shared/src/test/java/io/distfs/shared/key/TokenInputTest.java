package io.distfs.shared.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.fs.ByteString;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenInputTest {
  private static final Token TOKEN =
      new Token(Token.Role.SERVER, 7, ByteString.of("sixteen letters!"), List.of(), false);
  private static final String TEXT = TOKEN.text();

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "ISO-8859-1", "UTF-16", "x-UTF-16LE-BOM"})
  void fileIsReadInItsEncoding(Charset encoding) throws IOException {
    Path file = Files.writeString(directory.resolve("t"), "# für b\r\n" + TEXT + "\r\n", encoding);
    assertThat(TokenInput.read(file)).isEqualTo(TOKEN);
  }

  @Test
  void endlessFileIsRefusedByName() {
    assertThatThrownBy(() -> TokenInput.read(Path.of("/dev/zero")))
        .hasMessageContainingAll("/dev/zero", "NUL bytes");
  }

  @Test
  void promptReadsUntilTheTokenIsComplete() {
    Queue<String> lines =
        new ArrayDeque<>(List.of("paste:", TEXT.substring(0, 30), TEXT.substring(30), "later"));
    assertThat(TokenInput.ask(_ -> lines.poll())).isEqualTo(TOKEN);
    assertThat(lines).containsExactly("later");
  }

  @Test
  void promptThatEndsEarlyGivesTheCause() {
    Queue<String> lines = new ArrayDeque<>(List.of(TEXT.substring(0, 30)));
    assertThatThrownBy(() -> TokenInput.ask(_ -> lines.poll())).hasMessageContaining("cut short");
  }

  @Test
  void tokenIsRecognizedInAnyArgumentButAFileNameIsNot() {
    assertThat(TokenInput.isAmong("join", "--token-file=" + TEXT)).isTrue();
    assertThat(TokenInput.isAmong("join", TEXT.substring(0, 30))).isTrue();
    assertThat(TokenInput.isAmong("--token-file", "/run/distfs-server-token-for-host-b")).isFalse();
  }
}
