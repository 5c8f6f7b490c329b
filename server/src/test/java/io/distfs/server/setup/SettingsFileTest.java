package io.distfs.server.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsFileTest {
  private static final Map<String, String> WANTED = Map.of("address", "b:7400");
  private static final String ADDED = "\n# Written by 'distfs-server'.\naddress: b:7400\n";

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "ISO-8859-1", "UTF-16", "x-UTF-16LE-BOM"})
  void fileKeepsItsEncoding(Charset encoding) throws IOException {
    String kept = "# Jürgen Åberg\ndata: /srv\n";
    Path file = Files.write(folder.resolve("yaml"), ("address: a\n" + kept).getBytes(encoding));
    SettingsFile.complete(file, WANTED);
    assertThat(file).hasBinaryContent((kept + ADDED).getBytes(encoding));
  }

  @ParameterizedTest
  @ValueSource(strings = {"address = a", "address : a", "\"address\": a", "\ufeffaddress: a"})
  void keyIsReplacedHoweverItWasTyped(String line) throws IOException {
    Path file = Files.writeString(folder.resolve("yaml"), line + "\ndata: /srv\n");
    SettingsFile.complete(file, WANTED);
    assertThat(Files.readString(file).replace("\ufeff", "")).isEqualTo("data: /srv\n" + ADDED);
  }

  /** Root completes it, and the service may read it by its group only. */
  @Test
  @Tag("root")
  void fileKeepsItsOwnerAndGroup() throws IOException {
    Path file = Files.writeString(folder.resolve("yaml"), "data: /srv\n");
    Files.setAttribute(file, "unix:uid", 33);
    Files.setAttribute(file, "unix:gid", 34);
    SettingsFile.complete(file, WANTED);
    assertThat(Files.readAttributes(file, "unix:uid,gid")).isEqualTo(Map.of("uid", 33, "gid", 34));
  }

  @Test
  void whatPeopleWroteStaysAndOnlyTheNamedKeyGetsAnotherValue() throws IOException {
    String before =
        """
        # ours
        data: /srv
        address: 10.0.0.1:7400
        #address: auto\
        """;
    assertThat(completed(before))
        .isEqualTo(
            """
            # ours
            data: /srv
            #address: auto

            # Written by 'distfs-server'.
            address: b:7400
            """);
  }

  @Test
  void indentationLineEndsAndDocumentEndAreKept() throws IOException {
    assertThat(completed("---\r\n  address: a\r\n  data: /srv\r\n...\r\n"))
        .isEqualTo(
            "---\r\n  data: /srv\r\n\r\n  # Written by 'distfs-server'.\r\n  address: b:7400\r\n...\r\n");
  }

  @Test
  void mappingInBracesStaysOne() throws IOException {
    assertThat(completed("# {ours}\n{data: /srv}\n"))
        .isEqualTo("# {ours}\n{\"address\": \"b:7400\", data: /srv}\n");
    assertThat(completed("{\n  \"data\": \"/srv\",\n  \"address\": \"a\"\n}\n"))
        .isEqualTo("{\n  \"data\": \"/srv\",\n  \"address\": \"b:7400\"\n}\n");
  }

  @Test
  void editThatWouldChangeAnotherKeyIsRefused() {
    String before = "data: /srv\naddress:\n  10.0.0.1\n";
    assertThatThrownBy(() -> completed(before))
        .hasMessageContainingAll("unchanged", "address: b:7400");
    assertThat(folder.resolve("yaml")).hasContent(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void symbolicLinkIsFollowed(boolean targetExists) throws IOException {
    Path target = folder.resolve("managed");
    if (targetExists) {
      Files.writeString(target, "data: /srv\n");
    }
    Path link = Files.createSymbolicLink(folder.resolve("yaml"), Path.of("managed"));
    SettingsFile.complete(link, WANTED);
    assertThat(link).isSymbolicLink();
    assertThat(target).content().endsWith("address: b:7400\n");
  }

  private String completed(String before) throws IOException {
    Path file = Files.writeString(folder.resolve("yaml"), before);
    SettingsFile.complete(file, WANTED);
    return Files.readString(file);
  }
}
