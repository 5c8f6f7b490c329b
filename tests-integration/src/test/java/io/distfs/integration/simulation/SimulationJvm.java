package io.distfs.integration.simulation;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A JVM with the options that a simulation needs. Classes in its directory override the product's.
 */
record SimulationJvm(Path directory, List<String> options) {
  static final Path RESOURCES = Checkout.file("tests-integration/src/test/resources/simulation");

  /** For runs of up to about fifty seeds, which end before the optimizing compiler pays. */
  static final String BRIEF = "-XX:TieredStopAtLevel=1";

  SimulationJvm(Path directory) {
    this(directory, List.of());
  }

  Shell.Output run(Duration limit, Class<?> main, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("@" + RESOURCES.resolve("jvm.options"));
    command.addAll(options);

    command.add("-Ddistfs.root=" + Checkout.file("."));
    command.add("-Djava.io.tmpdir=" + directory);
    command.addAll(
        List.of(
            "-cp",
            directory + File.pathSeparator + System.getProperty("java.class.path"),
            main.getName()));
    command.addAll(arguments);
    return Shell.run(limit, command);
  }

  static String withoutPasses(String text) {
    return text.replaceAll("(?m)^.*: passed after .*\\ntrace hash: .*\\n", "");
  }
}
