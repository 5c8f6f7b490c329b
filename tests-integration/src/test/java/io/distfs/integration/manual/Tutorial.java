package io.distfs.integration.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.OwnMachine;
import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Runs the tutorial's commands unchanged, in namespaces where its fixed ports are free. */
public final class Tutorial {
  private static final Duration LIMIT = Duration.ofMinutes(8);
  private static final String SEPARATOR = "end-of-step";
  private static final Pattern PACKAGE_STEP = Pattern.compile("(?ms)^```sh\n(.*?)^```$");

  /** Standard error is shown only after a failure: on a slow machine it has progress messages. */
  private static final String AS_USER =
      """
      programs=$1 home=$2 user=$3 script=$4
      ip link set lo up
      mount -t tmpfs none /run
      mount -t tmpfs none /var/log
      mknod -m 666 /run/fuse c 10 229
      mount --bind /run/fuse /dev/fuse
      mkdir /run/programs
      mount --bind "$programs" /run/programs
      cd /run/programs
      chown "$user" "$home"
      export HOME=$home DISTFS_STATE_HOME=$home/state PATH=$PWD/usr/bin:$PATH
      setpriv --reuid "$user" --regid "$(id -g "$user")" --clear-groups \
        bash -euc "$script" 2>/run/errors || { cat /run/errors; exit 1; }
      """;

  private final Path programs;
  private final List<ConsoleStep> steps;

  private Tutorial(Path programs, List<ConsoleStep> steps) {
    this.programs = programs;
    this.steps = steps;
  }

  static Tutorial inCheckout() throws IOException {
    return new Tutorial(Checkout.file(""), ConsoleStep.parse(page()));
  }

  /** With the page's replacements for {@code ./quickstart}, and the package unpacked in root. */
  public static Tutorial withPackage(Path root) throws IOException {
    String page = page();
    Iterator<MatchResult> replacements = PACKAGE_STEP.matcher(page).results().iterator();
    List<ConsoleStep> steps = new ArrayList<>();
    for (ConsoleStep step : ConsoleStep.parse(page)) {
      steps.add(
          step.command().startsWith("./quickstart")
              ? new ConsoleStep(replacements.next().group(1), List.of("…"))
              : step);
    }
    assertThat(replacements).isExhausted();
    return new Tutorial(root, steps);
  }

  private static String page() throws IOException {
    return Files.readString(Checkout.file("docs/guide/tutorial.md"));
  }

  /** Fails unless each command succeeds and prints what the page shows. */
  public void follow(String user, Path home) {
    assertThat(steps).isNotEmpty();

    Shell.Output ended = run(user, home);

    assertThat(ended.status()).as(ended.text()).isZero();
    List<String> outputs = List.of(ended.text().split(SEPARATOR + "\n", -1));
    assertThat(outputs).hasSameSizeAs(steps);
    for (int i = 0; i < steps.size(); i++) {
      assertThat(outputs.get(i)).as(steps.get(i).command()).matches(steps.get(i).expectedOutput());
    }
  }

  /** Without pipefail, as in the reader's shell. */
  private Shell.Output run(String user, Path home) {
    String script =
        steps.stream()
            .map(ConsoleStep::command)
            .collect(Collectors.joining("\necho " + SEPARATOR + "\n"));

    return OwnMachine.run(
        LIMIT,
        List.of(
            "bash",
            "-euc",
            AS_USER,
            "tutorial",
            programs.toString(),
            home.toString(),
            user,
            script));
  }
}
