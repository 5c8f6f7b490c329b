package io.distfs.integration.manual;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A command in a page's {@code console} block, and the lines that the page shows below it. */
public record ConsoleStep(String command, List<String> output) {
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```console\n(.*?)^```$");
  private static final Pattern PROMPT = Pattern.compile("(?m)^(?:\\$|[a-z]#) ");
  private static final String ELLIPSIS = "…";

  /** The steps of all such blocks, in order. */
  public static List<ConsoleStep> parse(String page) {
    return BLOCK
        .matcher(page)
        .results()
        .flatMap(block -> PROMPT.splitAsStream(block.group(1)))
        .filter(step -> !step.isEmpty())
        .map(step -> step.lines().toList())
        .map(lines -> new ConsoleStep(lines.getFirst(), lines.subList(1, lines.size())))
        .toList();
  }

  /** An ellipsis matches any text within its line; alone, it matches any number of lines. */
  public Pattern expectedOutput() {
    return Pattern.compile(output.stream().map(ConsoleStep::regex).collect(Collectors.joining()));
  }

  private static String regex(String line) {
    return line.equals(ELLIPSIS)
        ? "(?:.*\n)*"
        : Stream.of(line.split(ELLIPSIS, -1))
            .map(Pattern::quote)
            .collect(Collectors.joining(".*", "", "\n"));
  }
}
