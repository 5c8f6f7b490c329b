package io.distfs.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.json.JsonText;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Right;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.Token;
import io.distfs.shared.key.UserMapping;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.IssuedToken;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.message.ScopeInfo;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
            Map.of(
                7,
                new ScopeInfo(
                    new Scope(
                        new InodeId(5),
                        Set.of(Right.SETTINGS),
                        new UserMapping.User(new Credentials(7, 8, List.of(9)))),
                    ByteString.of("/a\u001b[2J"))),
            ZoneOffset.UTC);
    assertThat(view.text())
        .isEqualTo(
            """
            TOKEN  FOR     ENDS              USES LEFT   SCOPE
            7      mount   ended             3           /a\\x1b[2J (settings, user 7:8,9)
            8      server  2023-11-14 23:13  any number  -
            """);
    assertThat(JsonText.of(view.json()))
        .contains(
            "\"number\" : 7",
            "\"ended\" : true",
            "\"usesLeft\" : null",
            "\"scope\" : null",
            "\"inode\" : 5",
            "\"uid\" : 7",
            "\"squashRoot\" : false");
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
            Map.of(2, new ScopeInfo(Scope.of(new InodeId(5)), null)),
            ZoneOffset.UTC);
    String start = KEY.toString().substring(0, 16);
    assertThat(view.text())
        .isEqualTo(
            """
            KEY  OF        MACHINE  SINCE             SHA-256           SCOPE
            1    server 2  b        2023-11-14 22:13  %1$s  -
            2    mount     x        2023-11-14 22:13  %1$s  removed
            5    removed   c        2023-11-14 22:13  %1$s  -
            """
                .formatted(start));
    assertThat(JsonText.of(view.json()))
        .contains("\"address\" : \"10.0.0.12:7400\"", "\"role\" : \"removed\"", KEY.toString());
  }

  @Test
  void whereThereAreNoneItIsSaid() {
    assertThat(
            new TokenView(new AdminAnswer.Tokens(NOW, List.of()), Map.of(), ZoneOffset.UTC).text())
        .contains("'distfs token mount' creates one");
    assertThat(new KeyView(List.of(), Map.of(), ZoneOffset.UTC).text())
        .contains("No keys are registered");
  }
}
