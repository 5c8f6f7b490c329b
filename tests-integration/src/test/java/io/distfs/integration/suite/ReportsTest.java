package io.distfs.integration.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code ./run-tests} prints: progress and failures, and nothing of tests that pass. */
final class ReportsTest {
  private static final String PASSED =
      """
        <testcase name="works" classname="io.distfs.ATest" time="0.1">
          <system-out><![CDATA[LEAK FAILED
      <failure message="quoted"><![CDATA[ is only text
      ]]></system-out>
        </testcase>
      """;

  @TempDir private Path checkout;

  @BeforeEach
  void beginARun() throws IOException {
    Files.createFile(
        Files.createDirectory(checkout.resolve("scripts")).resolve("skipped-tests.txt"));
    Path begin = Files.createDirectory(checkout.resolve("target")).resolve("reports-begin");
    Files.setLastModifiedTime(Files.createFile(begin), FileTime.fromMillis(2000));
  }

  private Path report(String name, String cases) throws IOException {
    Path reports = Files.createDirectories(checkout.resolve("module/target/failsafe-reports"));
    return Files.writeString(
        reports.resolve("TEST-" + name + ".xml"), "<testsuite>\n" + cases + "</testsuite>\n");
  }

  private Shell.Output run(String command) {
    String script = "root=$1; source \"$0/build.bash\"; source \"$0/reports.bash\"; " + command;
    return Shell.run(
        Shell.LIMIT,
        List.of(
            "bash",
            "-euo",
            "pipefail",
            "-c",
            script,
            Checkout.file("scripts").toString(),
            checkout.toString()));
  }

  private static String skipped(String reason) {
    return """
      <testcase name="stores" classname="io.distfs.AnIT">
        <skipped message="Assumption failed: %s"/>
      </testcase>
    """
        .formatted(reason);
  }

  @Test
  void aRunThatPassesPrintsOnlyItsCounts() throws IOException {
    var _ = report("a", PASSED);

    assertThat(run("report_counts"))
        .isEqualTo(new Shell.Output(0, "1 passed, 0 failed, 0 skipped\n"));
  }

  @Test
  void reportsOfAnEarlierRunDoNotCount() throws IOException {
    Files.setLastModifiedTime(report("old", PASSED), FileTime.fromMillis(1000));

    assertThat(run("report_counts"))
        .isEqualTo(new Shell.Output(1, "0 passed, 0 failed, 0 skipped\n"));
  }

  @Test
  void aFailureShowsItsBeginningAndItsLogs() throws IOException {
    var _ =
        report(
            "a",
            PASSED
                + """
                  <testcase name="elects" classname="io.distfs.AnIT" time="1">
                    <failure message="no leader" type="Error"><![CDATA[AssertionError: no leader
                %s\tSuppressed: io.distfs.integration.harness.KeptLogs$Evidence: logs: /kept; load: 9
                server1.log: leading in term 7
                ]]></failure>
                    <system-out><![CDATA[noise]]></system-out>
                  </testcase>
                """
                    .formatted("\tat io.distfs.AnIT.elects\n".repeat(100)));

    Shell.Output output = run("report_counts");

    assertThat(output.status()).isEqualTo(1);
    assertThat(output.text())
        .startsWith("---- elects of AnIT\n  AssertionError: no leader\n")
        .contains("logs: /kept; load: 9", "leading in term 7", "FAILED  io.distfs.AnIT#elects")
        .doesNotContain("LEAK", "noise", "quoted")
        .endsWith("1 passed, 1 failed, 0 skipped\n");
    assertThat(output.text().lines()).hasSizeLessThan(40);
  }

  @Test
  void aMissingToolFailsTheRunUnlessItIsLeftOut() throws IOException {
    var _ = report("a", PASSED + skipped("needs s3, which ./run-tests --extended sets up"));
    assertThat(run("report_counts").status()).isEqualTo(1);

    var _ = report("a", PASSED + skipped("left out by --without s3"));
    assertThat(run("report_counts"))
        .isEqualTo(
            new Shell.Output(
                0, "Skipped 1: left out by --without s3\n1 passed, 0 failed, 1 skipped\n"));
  }

  @Test
  void progressNamesModulesAndFailedClassesOnly() throws IOException {
    Files.writeString(
        checkout.resolve("log"),
        """
        [INFO] Building DistFS shared 0.4.0                   [2/11]
        LEAK: a buffer; seed 5 FAILED; Vulnerable
        [INFO] Tests run: 3, Failures: 0, Errors: 0, Skipped: 0, Time elapsed: 1 s -- in io.distfs.ATest
        [ERROR] Tests run: 2, Failures: 1, Errors: 0, Skipped: 0, Time elapsed: 1 s <<< FAILURE! -- in io.distfs.BTest
        """);

    assertThat(run("show_test_progress <\"$root/log\"").text().replaceAll(" *\\d+ s  ", ""))
        .isEqualTo("[2/11] shared\nFAILED BTest; details follow at the end\n");
  }
}
