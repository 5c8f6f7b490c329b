package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scripts are free of what shellcheck finds, and tell a run of the tests as it was. */
@Tag("any-user")
class ScriptsIT {
  private static final List<String> FOLDERS =
      List.of(
          ".",
          ".ci",
          "bin",
          "scripts",
          "packaging",
          "benchmarks",
          "tests-integration/src/test/resources");
  private static final int DEPTH_MAX = 3;

  @TempDir Path folder;

  @Test
  void scriptsPassShellcheck() throws IOException {
    List<String> command =
        new ArrayList<>(List.of("shellcheck", "-x", "-P", Checkout.file("").toString()));
    for (String folder : FOLDERS) {
      int depth = folder.equals(".") ? 1 : DEPTH_MAX;
      try (Stream<Path> files =
          Files.find(Checkout.file(folder), depth, (p, a) -> a.isRegularFile())) {
        files.filter(ScriptsIT::isShellScript).map(Path::toString).sorted().forEach(command::add);
      }
    }
    assertThat(command).hasSizeGreaterThan(8);
    Shell.Output ended = Shell.run(Shell.LIMIT, command);
    assertThat(ended.text()).isEmpty();
    assertThat(ended.status()).isZero();
  }

  /** And for root it is a failure: nothing may be left out there without anybody noticing. */
  @Test
  @Tag("root")
  void whatNeedsRootIsSkippedForOthersWithThatReason() throws IOException {
    Path reports = Files.createDirectories(folder.resolve("module/target/surefire-reports"));
    Files.writeString(
        reports.resolve("TEST-a.xml"),
        """
        <testsuite>
          <testcase name="works" classname="ATest"/>
          <testcase name="mounts" classname="AnIT">
            <skipped message="needs root"/>
          </testcase>
        </testsuite>
        """);
    Path begin = Files.createDirectory(folder.resolve("target")).resolve("reports-begin");
    Files.setLastModifiedTime(Files.createFile(begin), FileTime.fromMillis(0));
    Files.createFile(Files.createDirectory(folder.resolve("scripts")).resolve("skipped-tests.txt"));
    Shell.ok(List.of("chmod", "755", folder.toString()));
    String report = "root=$1; source \"$0\"; report_counts";
    List<String> command =
        List.of("bash", "-euc", report, scripts("reports.bash"), folder.toString());
    Shell.Output forRoot = Shell.run(Shell.LIMIT, command);
    assertThat(forRoot.status()).isEqualTo(1);
    assertThat(forRoot.text()).contains("without a reason", "1 passed, 0 failed, 1 skipped");

    List<String> asNobody = new ArrayList<>(List.of("setpriv", "--reuid", "65534"));
    asNobody.addAll(command);
    Shell.Output forOthers = Shell.run(Shell.LIMIT, asNobody);

    assertThat(forOthers.text())
        .isEqualTo("Skipped 1: needs root\n1 passed, 0 failed, 1 skipped\n");
    assertThat(forOthers.status()).isZero();
  }

  private static String scripts(String name) {
    return Checkout.file("scripts").resolve(name).toString();
  }

  /** What is only sourced is checked with the scripts that source it, which set its variables. */
  private static boolean isShellScript(Path file) {
    if (file.toString().contains("/target/")) {
      return false;
    }
    try (var in = Files.newInputStream(file)) {
      String start = new String(in.readNBytes(32), StandardCharsets.ISO_8859_1);
      return start.startsWith("#!/usr/bin/env bash") || start.startsWith("#!/bin/sh");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
