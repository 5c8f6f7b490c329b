package io.distfs.integration.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.distfs.cli.command.DistfsMain;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;

/**
 * Runs {@code distfs} in the test's JVM, which saves the start of another. A test that needs
 * another user, host or working directory, standard input or a signal runs the launcher. Stateless.
 */
public final class Cli {
  private Cli() {}

  /** Returns the output; fails unless the exit status is 0. */
  public static String ok(String... words) {
    Shell.Output output = run(List.of(words));
    assertThat(output.status())
        .as("distfs %s: %s", String.join(" ", words), output.text())
        .isZero();
    return output.text();
  }

  /** Returns the exit status, with standard output and error in order. */
  public static Shell.Output run(List<String> words) {
    return run(Shell.LIMIT, words);
  }

  /** As {@link #run(List)}, with the caller's time limit. */
  public static Shell.Output run(Duration limit, List<String> words) {
    String[] arguments = words.toArray(String[]::new);
    StringWriter text = new StringWriter();
    PrintWriter writer = new PrintWriter(text);
    int status =
        assertTimeoutPreemptively(
            limit,
            () ->
                DistfsMain.commandLine(arguments).setOut(writer).setErr(writer).execute(arguments),
            () -> "distfs " + String.join(" ", words) + ": " + text);
    return new Shell.Output(status, text.toString());
  }
}
