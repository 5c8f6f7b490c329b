package io.distfs.integration.simulation;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/** A JVM with the options that a simulation needs. */
record SimulationJvm(Path directory, List<String> options) {
  static final Path RESOURCES = Checkout.file("tests-integration/src/test/resources/simulation");

  /** The optimizing compiler pays off only after some hundred seeds. */
  static SimulationJvm brief(Path directory) {
    return new SimulationJvm(directory, List.of("-XX:TieredStopAtLevel=1"));
  }

  static SimulationJvm lasting(Path directory) {
    return new SimulationJvm(directory, List.of());
  }

  SimulationJvm withProcessors(int count) {
    return new SimulationJvm(
        directory,
        Stream.concat(options.stream(), Stream.of("-XX:ActiveProcessorCount=" + count)).toList());
  }

  Shell.Output run(Duration limit, Class<?> main, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("@" + RESOURCES.resolve("jvm.options"));
    command.addAll(options);
    command.add("-javaagent:" + agent());
    command.add("-Ddistfs.root=" + Checkout.file("."));
    command.add("-Ddistfs.fork=" + Integer.getInteger("distfs.fork", 0));
    command.add("-Djava.io.tmpdir=" + directory);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(arguments);
    return Shell.run(limit, command);
  }

  private Path agent() {
    Path jar = directory.resolve("agent.jar");
    try (InputStream text = Files.newInputStream(RESOURCES.resolve("agent.mf"))) {
      Manifest manifest = new Manifest(text);
      manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
      new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return jar;
  }
}
