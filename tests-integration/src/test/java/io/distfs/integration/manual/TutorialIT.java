package io.distfs.integration.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.OwnMachine;
import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tutorial's commands unchanged, in namespaces where its fixed ports are free. */
final class TutorialIT {
  private static final Duration LIMIT = Duration.ofMinutes(8);
  private static final String SEPARATOR = "end-of-step";
  private static final String SETUP =
      """
      ip link set lo up
      mount -t tmpfs none /run
      mount -t tmpfs none /var/log
      cd "$1"
      export HOME=$2 DISTFS_STATE_HOME=$2/state
      """;

  @Test
  void eachCommandSucceedsAndPrintsWhatThePageShows(@TempDir Path home) throws IOException {
    List<ConsoleStep> steps =
        ConsoleStep.parse(Files.readString(Checkout.file("docs/guide/tutorial.md")));
    assertThat(steps).isNotEmpty();

    Shell.Output ended = run(steps, home);

    assertThat(ended.status()).as(ended.text()).isZero();
    List<String> outputs = List.of(ended.text().split(SEPARATOR + "\n", -1));
    assertThat(outputs).hasSameSizeAs(steps);
    for (int i = 0; i < steps.size(); i++) {
      assertThat(outputs.get(i)).as(steps.get(i).command()).matches(steps.get(i).expectedOutput());
    }
  }

  /** Without pipefail, as in the reader's shell. */
  private static Shell.Output run(List<ConsoleStep> steps, Path home) {
    String script =
        steps.stream()
            .map(ConsoleStep::command)
            .collect(Collectors.joining("\necho " + SEPARATOR + "\n", SETUP, ""));
    String checkout = Checkout.file("").toString();
    return OwnMachine.run(
        LIMIT, List.of("bash", "-euc", script, "tutorial", checkout, home.toString()));
  }
}
