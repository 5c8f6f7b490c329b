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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the tutorial's commands unchanged, in namespaces where its fixed ports are free. */
final class TutorialIT {
  private static final Duration LIMIT = Duration.ofMinutes(8);
  private static final String SEPARATOR = "end-of-step";

  /** Standard error is shown only after a failure: on a slow machine it has progress messages. */
  private static final String AS_USER =
      """
      checkout=$1 home=$2 user=$3 script=$4
      ip link set lo up
      mount -t tmpfs none /run
      mount -t tmpfs none /var/log
      mknod -m 666 /run/fuse c 10 229
      mount --bind /run/fuse /dev/fuse
      mkdir /run/checkout
      mount --bind "$checkout" /run/checkout
      cd /run/checkout
      chown "$user" "$home"
      export HOME=$home DISTFS_STATE_HOME=$home/state
      setpriv --reuid "$user" --regid "$(id -g "$user")" --clear-groups \
        bash -euc "$script" 2>/run/errors || { cat /run/errors; exit 1; }
      """;

  @TempDir private Path home;

  @ParameterizedTest
  @ValueSource(strings = {"root", "nobody"})
  void eachCommandSucceedsAndPrintsWhatThePageShows(String user) throws IOException {
    List<ConsoleStep> steps =
        ConsoleStep.parse(Files.readString(Checkout.file("docs/guide/tutorial.md")));
    assertThat(steps).isNotEmpty();

    Shell.Output ended = run(steps, user);

    assertThat(ended.status()).as(ended.text()).isZero();
    List<String> outputs = List.of(ended.text().split(SEPARATOR + "\n", -1));
    assertThat(outputs).hasSameSizeAs(steps);
    for (int i = 0; i < steps.size(); i++) {
      assertThat(outputs.get(i)).as(steps.get(i).command()).matches(steps.get(i).expectedOutput());
    }
  }

  /** Without pipefail, as in the reader's shell. */
  private Shell.Output run(List<ConsoleStep> steps, String user) {
    String script =
        steps.stream()
            .map(ConsoleStep::command)
            .collect(Collectors.joining("\necho " + SEPARATOR + "\n"));
    String checkout = Checkout.file("").toString();
    return OwnMachine.run(
        LIMIT,
        List.of("bash", "-euc", AS_USER, "tutorial", checkout, home.toString(), user, script));
  }
}
