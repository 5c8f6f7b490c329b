package io.distfs.integration.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests run their scripts under {@code set -e}, which overlooks some failures. None is written so.
 */
final class ShellChecksTest {
  private static final Pattern LITERAL =
      Pattern.compile("\"\"\"(.*?)\"\"\"|\"((?:[^\"\\\\\n]|\\\\.)*+)\"", Pattern.DOTALL);

  /** Conditions, and subshells, whose last command decides their status. */
  private static final Pattern ENCLOSED = Pattern.compile("\\[\\[.*?]]|\\([^()\n]*\\)|'[^'\n]*'");

  /** The status of these is used or unimportant. */
  private static final Pattern HANDLED =
      Pattern.compile("^(if|elif|while|until) |\\|\\||&& (exit|return|break|continue)\\b");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "! stat a; stat b",
        "cmp a b && cmp c d\necho same",
        "for f in *; do ! cmp $f a; done",
        "cmp a b &\nwait",
        "test -z \"$(git status)\""
      })
  void overlookedFailureIsFound(String script) {
    assertThat(overlooked(script)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "stat b; ! stat a",
        "stat a && exit 1; stat b",
        "! stat a || exit 1; stat b",
        "[[ -e a && -e b ]]; (cd a && ls) | wc",
        "cmp a b & wait $!"
      })
  void noticedFailureIsAccepted(String script) {
    assertThat(overlooked(script)).isEmpty();
  }

  @Test
  void noScriptOfATestOverlooksAFailure() throws IOException {
    List<Path> files = testFiles();
    List<String> found = new ArrayList<>();
    for (Path file : files) {
      for (String script : scriptsIn(file)) {
        overlooked(script).forEach(command -> found.add(file.getFileName() + ": " + command));
      }
    }
    assertThat(files).hasSizeGreaterThan(100);
    assertThat(found).as("write `a; b`, `a && exit 1`, `wait PID` or `out=$(a)`").isEmpty();
  }

  private static List<String> overlooked(String script) {
    List<String> commands =
        Stream.of(ENCLOSED.matcher(script).replaceAll("()").split("[;\n]"))
            .map(command -> command.strip().replaceFirst("^(do|then|else) ", ""))
            .filter(command -> !command.isEmpty())
            .toList();
    List<String> found = new ArrayList<>();
    for (int i = 0; i < commands.size(); i++) {
      String command = commands.get(i);
      boolean isLast = i + 1 == commands.size() || commands.get(i + 1).equals("EOF");
      boolean isExempt = command.startsWith("! ") || command.contains(" && ");
      if (command.equals("wait")
          || command.startsWith("test -z \"$(")
          || (isExempt && !isLast && !HANDLED.matcher(command).find())) {
        found.add(command);
      }
    }
    return found;
  }

  private static List<String> scriptsIn(Path file) throws IOException {
    String name = file.getFileName().toString();
    if (name.endsWith(".sh")) {
      return List.of(Files.readString(file));
    }
    if (!name.endsWith(".java") || name.equals("ShellChecksTest.java")) {
      return List.of();
    }
    String source = Files.readString(file);
    if (source.contains("new SourceEdit(")) {
      return List.of(); // its strings are Java
    }
    return LITERAL
        .matcher(source)
        .results()
        .map(literal -> literal.group(literal.group(1) == null ? 2 : 1))
        .map(text -> text.replace("\\\"", "\"").replaceAll("\\\\+\n", ""))
        .toList();
  }

  private static List<Path> testFiles() throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> modules =
        Files.newDirectoryStream(
            Checkout.file(""), module -> Files.isDirectory(module.resolve("src/test")))) {
      for (Path module : modules) {
        try (Stream<Path> files = Files.walk(module.resolve("src/test"))) {
          files.forEach(found::add);
        }
      }
    }
    return found;
  }
}
