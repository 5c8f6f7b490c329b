package io.distfs.shared.config;

import static java.util.stream.Collectors.joining;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.input.TextFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Sets keys in a configuration file, keeping its comments, layout and encoding, which a YAML
 * library would lose. The edit is textual, so the result is parsed and compared. Immutable.
 */
public final class YamlEditor {
  private static final Pattern KEY = Pattern.compile("( *)[\"']?([A-Za-z][\\w-]*)");
  private static final Pattern DOCUMENT_END = Pattern.compile("\\.\\.\\.(\\s|$)");
  private static final Pattern OPENING_BRACE = Pattern.compile("(?:\\s|---|[#%][^\r\n]*+)*+\\{");
  private static final Pattern PLAIN_SCALAR = Pattern.compile("[\\w/][\\w/.:-]*");
  private static final String FLOW_VALUE = "[\"']?\\s*:\\s*(\"[^\"]*\"|'[^']*'|[^,}\\s]+)";

  private final Map<String, String> wanted;
  private final String comment;

  /**
   * @param wanted keys and their values
   * @param comment put above added lines
   */
  public YamlEditor(Map<String, String> wanted, String comment) {
    this.wanted = wanted;
    this.comment = comment;
  }

  /**
   * The content with the wanted keys set and all other keys unchanged.
   *
   * @param file for messages
   * @throws FsException EINVAL if the content is invalid, or has a layout that the edit would break
   */
  public byte[] edit(Path file, byte[] content) {
    Map<String, String> expected = values(file, content);
    expected.putAll(wanted);
    byte[] edited = TextFile.decode(content).edited(this::withWantedKeys);
    Map<String, String> actual;
    try {
      actual = values(file, edited);
    } catch (FsException e) {
      throw unsupportedLayout(file, e);
    }
    if (!actual.equals(expected)) {
      throw unsupportedLayout(file, null);
    }
    return edited;
  }

  /** What the user can do where the file cannot be edited. */
  public String remedy() {
    return "set these keys in it and run the command again: " + String.join(", ", entries());
  }

  private FsException unsupportedLayout(Path file, @Nullable FsException cause) {
    return new FsException(
        Errno.EINVAL, file + " is unchanged, as its layout cannot be edited; " + remedy(), cause);
  }

  private static Map<String, String> values(Path file, byte[] content) {
    Map<String, String> values = new HashMap<>();
    YamlFile.parse(file, content).forEach((key, value) -> values.put(key, value.text()));
    return values;
  }

  private String withWantedKeys(String text) {
    Matcher brace = OPENING_BRACE.matcher(text);
    return brace.lookingAt() ? brace.group() + inFlow(text.substring(brace.end())) : inBlock(text);
  }

  /** Edits what follows the opening brace. Everything is quoted, so that JSON stays JSON. */
  private String inFlow(String mapping) {
    StringBuilder text = new StringBuilder(mapping);
    wanted.forEach(
        (key, value) -> {
          String entry = "(?m)^[^#\r\n]*?(?<![\\w-])" + Pattern.quote(key) + FLOW_VALUE;
          Matcher old = Pattern.compile(entry).matcher(text);
          if (old.find()) {
            text.replace(old.start(1), old.end(1), quoted(value));
          } else {
            text.insert(0, quoted(key) + ": " + quoted(value) + ", ");
          }
        });
    return text.toString();
  }

  private String inBlock(String text) {
    List<String> lines = new ArrayList<>(text.lines().toList());
    String indent =
        lines.stream()
            .map(KEY::matcher)
            .filter(Matcher::lookingAt)
            .map(key -> key.group(1))
            .findFirst()
            .orElse("");
    lines.removeIf(this::setsWantedKey);
    int end =
        (int) lines.stream().takeWhile(line -> !DOCUMENT_END.matcher(line).lookingAt()).count();
    List<String> document = lines.subList(0, end);
    if (!document.isEmpty()) {
      document.add("");
    }
    document.add(indent + "# " + comment);
    entries().forEach(entry -> document.add(indent + entry));
    String newline = text.contains("\r\n") ? "\r\n" : "\n";
    return lines.stream().collect(joining(newline, "", newline));
  }

  private boolean setsWantedKey(String line) {
    Matcher key = KEY.matcher(line);
    return key.lookingAt() && wanted.containsKey(key.group(2));
  }

  private List<String> entries() {
    return wanted.entrySet().stream()
        .map(entry -> entry.getKey() + ": " + scalar(entry.getValue()))
        .toList();
  }

  private static String scalar(String value) {
    return PLAIN_SCALAR.matcher(value).matches() ? value : quoted(value);
  }

  private static String quoted(String value) {
    return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
