package io.distfs.shared.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class TokenTest {
  private static final Token TOKEN = token(Token.Role.MOUNT, 3);
  private static final String TEXT = TOKEN.text();

  private static Token token(Token.Role role, int servers) {
    List<Token.Server> all = new ArrayList<>();
    for (int i = 1; i <= servers; i++) {
      all.add(Token.Server.of(new HostPort("10.0.0." + (10 + i), 7400), key(i)));
    }
    return new Token(role, 7, ByteString.of("sixteen letters!"), all, false);
  }

  private static KeyId key(int of) {
    byte[] bytes = new byte[KeyId.BYTES];
    Arrays.fill(bytes, (byte) (200 + of));
    return new KeyId(ByteString.wrap(bytes));
  }

  @ParameterizedTest
  @EnumSource
  void comesBackFromItsText(Token.Role role) {
    for (int servers = 0; servers <= Token.SERVERS_MAX; servers++) {
      Token token = token(role, servers);
      assertThat(Token.parse(token.text())).isEqualTo(token);
      assertThat(token.text())
          .startsWith("distfs-" + role.shown().word() + "-")
          .matches("[a-z-]+[A-Za-z0-9_-]+")
          .hasSizeLessThan(170);
    }
  }

  /** The text is pasted into programs of other versions: it never changes. */
  @Test
  void textIsThatOfTheFirstVersion() {
    assertThat(token(Token.Role.MOUNT, 1).text())
        .isEqualTo(
            "distfs-mount-AQAAAAdzaXh0ZWVuIGxldHRlcnMhAQkxMC4wLjAuMTEc6MnJycnJycnJycnJycnJyclqFHmp");
  }

  @Test
  void serversAreKnownByTheirKeys() {
    Token.Server second = TOKEN.servers().get(1);
    assertThat(second.has(key(2))).isTrue();
    assertThat(second.has(key(1))).isFalse();
  }

  @Test
  void whatMailAndTerminalsPutAroundAndIntoItDoesNoHarm() {
    String broken = TEXT.substring(0, 60) + "\r\n  " + TEXT.substring(60);
    for (String typed :
        List.of(" " + TEXT + "\n", '"' + TEXT + '"', "\u201c" + TEXT + "\u201d.", broken)) {
      assertThat(Token.parse(typed)).isEqualTo(TOKEN);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " \n", "hello", "distfs-", "mount-AQAAAA", "distfs-mounts-AQAA"})
  void whatIsNoTokenIsSaidToBeNone(String text) {
    assertThatThrownBy(() -> Token.parse(text))
        .isInstanceOf(FsException.class)
        .hasMessageContaining("no token");
  }

  @Test
  void everyCutIsRefusedAndTheMessageTellsNothingOfTheText() {
    for (int length = "distfs-mount-".length(); length < TEXT.length(); length++) {
      requireRefused(TEXT.substring(0, length));
    }
    assertThatThrownBy(() -> Token.parse(TEXT.substring(0, 40))).hasMessageContaining("cut short");
  }

  @Test
  void everyWrongLetterIsRefused() {
    for (int at = "distfs-mount-".length(); at < TEXT.length() - 1; at++) {
      char other = TEXT.charAt(at) == 'A' ? 'B' : 'A';
      requireRefused(TEXT.substring(0, at) + other + TEXT.substring(at + 1));
      requireRefused(TEXT.substring(0, at) + '*' + TEXT.substring(at + 1));
    }
    requireRefused(TEXT + TEXT);
    requireRefused(TEXT.replace("mount", "server"));
  }

  private static void requireRefused(String text) {
    String secret = text.substring("distfs-mount-".length());
    assertThatThrownBy(() -> Token.parse(text))
        .isInstanceOf(FsException.class)
        .hasMessageContaining("token")
        .hasNoCause()
        .satisfies(e -> assertThat(secret.length() > 3 && e.toString().contains(secret)).isFalse());
  }

  @Test
  void secretIsInNoOtherText() {
    assertThat(TOKEN).hasToString("mount token 7");
    assertThat(TOKEN.secretSha256().length()).isEqualTo(KeyId.BYTES);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "# for the build hosts\nHEADTAIL\n",
        "export TOKEN='HEADTAIL' # ours\nOTHER=1",
        "Use `HEADTAIL` please",
        "```\nHEADTAIL\n```",
        "> > it is HEAD\r\n> > TAIL\r\n> > Regards",
        "HEAD\\\nTAIL",
        "{\"token\": \"HEADTAIL\", \"number\": 7}",
        "# echo HEADTAIL",
        "Run distfs-server --config x, then paste this line:\n  HEADTAIL\nroot@a:~# ",
        "HEADTAIL\n\n> HEADTAIL"
      })
  void tokenIsFoundInTheTextAroundIt(String form) {
    for (int servers = 0; servers <= Token.SERVERS_MAX; servers++) {
      Token token = token(Token.Role.SERVER, servers);
      String text = token.text();
      for (int wrap = 1; wrap < text.length(); wrap++) {
        String typed =
            form.replace("HEAD", text.substring(0, wrap)).replace("TAIL", text.substring(wrap));
        assertThat(Token.parse(typed)).isEqualTo(token);
      }
    }
  }

  @Test
  void secondTokenIsRefusedUnlessItIsCommentedOut() {
    String other = token(Token.Role.MOUNT, 1).text();
    assertThatThrownBy(() -> Token.parse(other + "\n" + TEXT)).hasMessageContaining("2 tokens");
    assertThat(Token.parse("# " + other + "\n" + TEXT)).isEqualTo(TOKEN);
    requireRefused("# " + other + "\n" + TEXT.substring(0, 40));
  }
}
