package io.distfs.integration.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lint runs in the background of {@code ./run-tests --extended}, and still decides its result. */
final class LintScriptTest {
  private static final String TESTS_PASS =
      """
      mkdir -p module/target/failsafe-reports
      echo '<testcase name="works" classname="AnIT"/>' >module/target/failsafe-reports/TEST-a.xml
      touch -d tomorrow module/target/failsafe-reports/TEST-a.xml
      """;

  @TempDir private Path checkout;

  /** With one slice, which names no class, and a set-up that installs nothing. */
  @BeforeEach
  void makeCheckout() {
    Shell.bash(
        """
        cd '%s'
        cp -r '%s'/{run-tests,bin,scripts,.mvn} .
        mkdir -p module/src
        touch pom.xml module/pom.xml module/src/A.java
        echo '10 nothing' >scripts/long-tests.txt
        printf 'ensure_%%s() { :; }\\n' fuse libfuse extended_tools long_tools >scripts/test-tools.bash
        install /dev/null mvn
        """
            .formatted(checkout, Checkout.file("")));
  }

  @Test
  void aFindingFailsARunWhoseTestsPass() throws IOException {
    Shell.Output output =
        runExtended(
            TESTS_PASS,
            "echo \"[ERROR] $(ls \"$PWD\"/module/src/*):[3,1] [NullAway] null\"; exit 1");
    assertThat(output.text())
        .contains("[ERROR] module/src/A.java:[3,1] [NullAway] null", "./run-tests --lint")
        .endsWith("1 passed, 0 failed, 0 skipped\n");
    assertThat(output.status()).isEqualTo(1);
  }

  @Test
  void sourcesAndTestsAreLintedAtTheLowestPriority() throws IOException {
    Shell.Output output = runExtended(TESTS_PASS, "echo \"nice $(nice): $*\"");
    assertThat(output.status()).as(output.text()).isZero();
    assertThat(checkout.resolve("target/run-tests-lint.log"))
        .content()
        .contains("nice 19:", "test-compile spotless:check")
        .doesNotContain("skip");
  }

  @Test
  void aFailedBuildEndsLintAndRemovesItsCopy() throws IOException {
    Path note = checkout.resolve("copy");
    Shell.Output output =
        runExtended(
            "echo Running io.distfs.integration.AnIT; until [[ -s copy ]]; do sleep 0.1; done; exit 1",
            "pwd >'%s'; sleep 600".formatted(note));
    assertThat(output.status()).isEqualTo(1);
    assertThat(output.text()).doesNotContain("Lint found nothing");
    Path copy = Path.of(Files.readString(note).strip());
    await().until(() -> !Files.exists(copy));
  }

  /** The arguments are what a fake Maven does. */
  private Shell.Output runExtended(String tests, String lint) throws IOException {
    Files.writeString(
        checkout.resolve("mvn"),
        "#!/bin/bash\nif [[ $* == *verify ]]; then\n%s\nelse\n%s\nfi\n".formatted(tests, lint));
    return Shell.run(
        Shell.LIMIT,
        List.of(
            "env",
            "PATH=" + checkout + ":" + System.getenv("PATH"),
            "JAVA_HOME=" + System.getProperty("java.home"),
            checkout + "/run-tests",
            "--extended"));
  }
}
