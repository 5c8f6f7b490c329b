package io.distfs.integration.harness;

import static org.awaitility.Awaitility.await;

import io.distfs.shared.cluster.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** One {@code distfs-server} process, started and ended by the test. Not thread-safe. */
public final class ServerProcess {
  private static final int STOP_SECONDS = 20;

  private final Path folder;
  private final HostPort address;
  private final List<String> prefix;
  private @Nullable Process process;
  private UnaryOperator<String> launchers = Checkout::bin;

  /** A server in a folder, whose data is to lie below it; writes its configuration. */
  public ServerProcess(Path folder, HostPort address, String capacity, List<String> prefix) {
    this.folder = folder;
    this.address = address;
    this.prefix = prefix;
    try {
      Files.createDirectories(folder);
      Files.writeString(
          config(), "data: " + data() + "\nlisten: " + address + "\ncapacity: " + capacity + "\n");
      // It was installed long before any power cut: one moments later would leave it empty.
      Shell.ok(List.of("sync", config().toString(), folder.toString()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Installs another version on its machine, such as a {@link ReleasedBuild}; nothing restarts. */
  public void install(UnaryOperator<String> launchers) {
    this.launchers = launchers;
  }

  /** A launcher of the version installed on its machine. */
  public String bin(String name) {
    return launchers.apply(name);
  }

  /** Its data folder. */
  public Path data() {
    return folder.resolve("data");
  }

  /** Its configuration file. */
  public Path config() {
    return folder.resolve("server.yaml");
  }

  /** Adds lines to its configuration file. */
  public void configure(List<String> lines) {
    try {
      Files.write(config(), lines, StandardOpenOption.APPEND, StandardOpenOption.SYNC);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** What it printed. */
  public Path log() {
    return folder.resolve("server.log");
  }

  /** Where it listens. */
  public String address() {
    return address.toString();
  }

  /** Process id while it runs. */
  public long pid() {
    return running().pid();
  }

  /** Starts it; returns at once. */
  public void start() {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(List.of(bin("distfs-server"), "--config", config().toString()));
    try {
      process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** kill -9, of the server itself too when it runs under another program. */
  public void kill() {
    Process victim = running();
    victim.descendants().forEach(ProcessHandle::destroyForcibly);
    victim.destroyForcibly();
    await(victim);
    process = null;
  }

  /** SIGTERM; fails unless it ends in time with exit status 0. */
  public void stop() {
    Process ending = running();
    ending.destroy();
    await(ending);
    process = null;
    if (ending.exitValue() != 0) {
      throw new AssertionError(
          "server on " + address + " ended with " + ending.exitValue() + ":\n" + logTail());
    }
  }

  /** Starts it where it has ended by itself, as a service manager does. */
  public void startAgainIfEnded() {
    if (!running().isAlive()) {
      start();
    }
  }

  /** Whether it ends by itself by then. */
  public boolean endsWithin(Duration limit) {
    try {
      return running().waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }

  /** Waits until it has ended by itself; its exit status. */
  public int awaitEnd() {
    Process ending = running();
    await(ending);
    process = null;
    return ending.exitValue();
  }

  /** Whether it was started and not ended by the test. */
  public boolean isStarted() {
    return process != null;
  }

  /** The end of what it printed, for messages. */
  public String logTail() {
    try {
      List<String> lines = Files.readAllLines(log());
      return String.join("\n", lines.subList(Math.max(0, lines.size() - 40), lines.size()));
    } catch (IOException e) {
      return "no log: " + e;
    }
  }

  private Process running() {
    if (process == null) {
      throw new IllegalStateException("server on " + address + " does not run");
    }
    return process;
  }

  private void await(Process ending) {
    try {
      if (!ending.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
        ending.destroyForcibly();
        throw new AssertionError(
            "server on " + address + " still runs after " + STOP_SECONDS + " s:\n" + logTail());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }
}
