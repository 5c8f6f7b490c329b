package io.distfs.shared.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.cluster.HostPort;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Configuration files as people, editors and Windows save them. */
class TypedYamlTest {
  private static final ConfigKey<Path> DATA =
      ConfigKey.required("data", ConfigType.PATH, "Folder of the data.");
  private static final ConfigKey<List<HostPort>> SERVERS =
      ConfigKey.of("servers", ConfigType.ADDRESSES, "127.0.0.1:7400", "Whom to ask.");
  private static final ConfigKey<Boolean> VERIFY =
      ConfigKey.of("verify", ConfigType.FLAG, "true", "Whether to verify.");
  private static final ConfigSchema SCHEMA = ConfigSchema.of(DATA, SERVERS, VERIFY);

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void byteOrderMarkAndWindowsLineEndsAreRead(String encoding) throws IOException {
    String text = "\ufeffdata: /srv/J\u00fcrgen\r\nverify: false\r\n";
    Config config = read(text.getBytes(Charset.forName(encoding)));
    assertThat((Object) config.get(DATA)).isEqualTo(Path.of("/srv/J\u00fcrgen"));
    assertThat(config.get(VERIFY)).isFalse();
  }

  @Test
  void utf16WithoutAByteOrderMarkIsRefusedByName() {
    assertThatThrownBy(() -> read("data: /a\n".getBytes(StandardCharsets.UTF_16LE)))
        .hasMessageContainingAll("test.yaml", "without a byte order mark", "save it as UTF-8");
  }

  @Test
  void latin1IsReadInACommentAndRefusedInAValue() throws IOException {
    Charset latin1 = StandardCharsets.ISO_8859_1;
    assertThat((Object) read("# J\u00fcrgen\ndata: /a # \u00fc\n".getBytes(latin1)).get(DATA))
        .isEqualTo(Path.of("/a"));
    assertThatThrownBy(() -> read("# J\u00fcrgen\ndata: /J\u00fcrgen\n".getBytes(latin1)))
        .hasMessageContaining("line 2")
        .hasMessageContaining("not UTF-8");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "data:\t/a b\t\nverify:\tno",
        "data:/a b\nverify:No",
        "data = /a b\nverify=off",
        "data:\u00a0\u201c/a b\u201d\nverify: \u2018no\u2019",
        "data: \"/a b\"\nverify: FALSE\t# tab",
        "{\"data\": \"/a b\", \"verify\": false}",
        "data: /a b\nverify: 0",
      })
  void valueIsReadAsMeant(String text) throws IOException {
    Config config = read(text);
    assertThat((Object) config.get(DATA)).isEqualTo(Path.of("/a b"));
    assertThat(config.get(VERIFY)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "servers: [::1]:7401, localhost",
        "servers: [::1]:7401; localhost # two",
        "servers: ['[::1]:7401', localhost]",
        "servers:\n- [::1]:7401\n- localhost",
        "servers:\n\t- [::1]:7401\n\t- localhost",
        "servers: |\n  [::1]:7401\n  localhost",
      })
  void serversAreReadAsMeant(String text) throws IOException {
    assertThat(read("data: /a\n" + text).get(SERVERS))
        .containsExactly(new HostPort("::1", 7401), new HostPort("localhost", 7400));
  }

  @Test
  void homeIsThatOfWhoeverRunsTheProgram() throws IOException {
    Path home = Path.of(System.getenv().getOrDefault("HOME", System.getProperty("user.home")));
    for (String typed : List.of("~/x", "$HOME/x", "\"${HOME}/x\"")) {
      assertThat((Object) read("data: " + typed).get(DATA)).isEqualTo(home.resolve("x"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/srv/distfs;",
        "/srv/distfs,",
        "$DATA/x",
        "/srv/${NAME}",
        "~other/x",
        "C:\\data",
        "file:///srv/distfs",
        "\u201c/srv/x",
      })
  void pathThatWouldBeAnotherFolderThanMeantIsRefused(String typed) {
    assertThatThrownBy(() -> read("verify: yes\ndata: '" + typed + "'"))
        .hasMessageContaining("line 2")
        .hasMessageContaining("want a path");
  }

  @Test
  void tildeIsNoValue() {
    assertThatThrownBy(() -> read("data: ~\n")).hasMessageContaining("leave the key out");
  }

  @Test
  void digitsAfterAZeroAreText() throws IOException {
    assertThat(read("data: 089\n").get(DATA)).hasFileName("089");
  }

  @Test
  void brokenYamlIsRefusedInAFewWords() {
    assertThatThrownBy(() -> read("data: /a\nservers: [a:1, b:2\nverify: true\n"))
        .hasMessageContaining("line 3: want 'key: value'; expected ',' or ']'")
        .hasMessageMatching("[^\\n]{1,200}");
  }

  private Config read(String text) throws IOException {
    return read(text.getBytes(StandardCharsets.UTF_8));
  }

  private Config read(byte[] bytes) throws IOException {
    return SCHEMA.load(Files.write(folder.resolve("test.yaml"), bytes), Map.of());
  }
}
