package io.distfs.integration.harness;

import static org.awaitility.Awaitility.await;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One {@code distfs-server} process, started and ended by the test. Not thread-safe. */
public final class ServerProcess {
  private static final int STOP_SECONDS = 20;
  private static final Pattern ID = Pattern.compile("\"server\" : (\\d+)");

  private final Path folder;
  private final HostPort address;
  private final List<String> prefix;
  private List<Path> disks = List.of();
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
    StartupCaches.prepare();
    return launchers.apply(name);
  }

  /** Its data folder. */
  public Path data() {
    return folder.resolve("data");
  }

  /** Its server ID; empty while its data folder has none. */
  public Optional<ServerId> id() {
    try {
      Matcher found = ID.matcher(Files.readString(data().resolve("server.json")));
      if (!found.find()) {
        throw new AssertionError("no ID in server.json of " + data());
      }
      return Optional.of(new ServerId(Integer.parseInt(found.group(1))));
    } catch (IOException e) {
      // The folder is being replaced, or its disk has no power.
      return Optional.empty();
    }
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

  /**
   * Has it store its blocks in two directories below {@link #diskFolder}; before its first start.
   */
  public void addDisks() {
    disks = List.of(diskFolder().resolve("a"), diskFolder().resolve("b"));
    emptyDisks();
    configure(List.of("disks: " + disks));
  }

  /** Replaces the disks that {@link #addDisks} made, if any, with empty ones. */
  public void emptyDisks() {
    for (Path disk : disks) {
      Shell.bash("rm -rf '%1$s'; mkdir -p '%1$s'; sync -f '%1$s'".formatted(disk));
    }
  }

  /** Holds nothing but its {@link #disks}. */
  public Path diskFolder() {
    return folder.resolve("disks");
  }

  /** Empty if it stores its blocks in its data folder. */
  public List<Path> disks() {
    return disks;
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
    KeptLogs.watch(log());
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
