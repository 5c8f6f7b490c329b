package io.distfs.integration.manual;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The subset of GitHub's Markdown that the manual uses. Stateless. */
final class Markdown {

  private static final Pattern CODE_BLOCK = Pattern.compile("(?s)```.*?```");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
  private static final Pattern LOCAL_LINK = Pattern.compile("\\]\\((?!https?:)([^)]+)\\)");

  private Markdown() {}

  /** A table and the blank line after it; nothing if there are no rows. */
  static String table(List<String> headings, List<String> rows) {
    if (rows.isEmpty()) {
      return "";
    }
    return row(headings.toArray(String[]::new))
        + "|---".repeat(headings.size())
        + "|\n"
        + String.join("", rows)
        + "\n";
  }

  static String row(String... cells) {
    return Arrays.stream(cells)
        .map(cell -> cell.replace("|", "\\|"))
        .collect(Collectors.joining(" | ", "| ", " |\n"));
  }

  /** Turns the 'quoted commands' of a help text into code spans. */
  static String prose(String help) {
    return help.replaceAll("(?<!\\w)'([^']+)'(?!\\w)", "`$1`");
  }

  static List<String> anchors(String page) {
    return find(HEADING, page).stream()
        .map(title -> title.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-'))
        .toList();
  }

  static List<String> localLinks(String page) {
    return find(LOCAL_LINK, page);
  }

  private static List<String> find(Pattern pattern, String page) {
    String text = CODE_BLOCK.matcher(page).replaceAll("");
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }
}
