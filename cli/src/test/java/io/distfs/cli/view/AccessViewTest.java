package io.distfs.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.json.JsonText;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.IssuedToken;
import io.distfs.shared.message.KnownKey;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What {@code distfs token list} and {@code distfs keys} print. */
class AccessViewTest {
  private static final Timestamp NOW = new Timestamp(1_700_000_000, 0);
  private static final KeyId KEY = new KeyId(Token.sha256(ByteString.of("a key")));

  @Test
  void tokensAreListedWithTheirEnd() {
    TokenView view =
        new TokenView(
            new AdminAnswer.Tokens(
                NOW,
                List.of(
                    new IssuedToken(7, Token.Role.MOUNT, NOW, 3),
                    new IssuedToken(
                        8, Token.Role.SERVER, NOW.plusSeconds(3600), IssuedToken.ANY_NUMBER))),
            ZoneOffset.UTC);
    assertThat(view.text())
        .isEqualTo(
            """
            TOKEN  FOR     ENDS              USES LEFT
            7      mount   ended             3
            8      server  2023-11-14 23:13  any number
            """);
    assertThat(JsonText.of(view.json()))
        .contains("\"number\" : 7", "\"ended\" : true", "\"usesLeft\" : null");
  }

  @Test
  void keysAreListedWithWhoseTheyAre() {
    KeyHolder server = new KeyHolder.Server(new ServerId(2));
    KeyView view =
        new KeyView(
            List.of(
                new KnownKey(1, KEY, server, new HostPort("10.0.0.12", 7400), "b", NOW),
                KnownKey.ofMount(2, KEY, "x", NOW),
                new KnownKey(5, KEY, null, null, "c", NOW)),
            ZoneOffset.UTC);
    String start = KEY.toString().substring(0, 16);
    assertThat(view.text())
        .isEqualTo(
            """
            KEY  OF        MACHINE  SINCE             SHA-256
            1    server 2  b        2023-11-14 22:13  %1$s
            2    mount     x        2023-11-14 22:13  %1$s
            5    removed   c        2023-11-14 22:13  %1$s
            """
                .formatted(start));
    assertThat(JsonText.of(view.json()))
        .contains("\"address\" : \"10.0.0.12:7400\"", "\"role\" : \"removed\"", KEY.toString());
  }

  @Test
  void whereThereAreNoneItIsSaid() {
    assertThat(new TokenView(new AdminAnswer.Tokens(NOW, List.of()), ZoneOffset.UTC).text())
        .contains("'distfs token mount' creates one");
    assertThat(new KeyView(List.of(), ZoneOffset.UTC).text()).contains("No keys are registered");
  }
}
