package io.distfs.integration.harness;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/** A real mount made by {@code distfs-mount}, unmounted by the test. Not thread-safe. */
public final class TestMount implements AutoCloseable {
  private static final Duration MOUNT_LIMIT = Duration.ofSeconds(60);
  private static final int END_SECONDS = 60;

  private final Path folder;
  private final Path point;
  private final Path pidFile;
  private final Path logFile;

  private TestMount(Path folder) {
    this.folder = folder;
    this.point = folder.resolve("mnt");
    this.pidFile = folder.resolve("mount.pid");
    this.logFile = folder.resolve("mount.log");
  }

  /** Mounts a cluster at {@code folder/mnt}, when it has a leader. */
  public static TestMount of(TestCluster cluster, Path folder, String... more) {
    cluster.awaitLeader();
    List<String> arguments = new ArrayList<>(List.of("--servers", cluster.addresses()));
    arguments.addAll(List.of(more));
    return mount(folder, arguments);
  }

  /** As {@link #of}, by a process of that group, by which a firewall knows its packets. */
  public static TestMount inGroup(int group, TestCluster cluster, Path folder, String... more) {
    cluster.awaitLeader();
    List<String> arguments = new ArrayList<>(List.of("--servers", cluster.addresses()));
    arguments.addAll(List.of(more));
    return mount(List.of("setpriv", "--clear-groups", "--regid=" + group), folder, arguments);
  }

  /** As {@link #of}, with both compilers, as users have them. */
  public static TestMount asShipped(TestCluster cluster, Path folder) {
    cluster.awaitLeader();
    return mount(
        List.of("env", "-u", "DISTFS_JAVA_OPTS"),
        folder,
        List.of("--servers", cluster.addresses()));
  }

  /** As {@link #of}, with a keeper and further options for the JVM. It writes behind. */
  public static TestMount kept(
      TestCluster cluster, Path folder, String javaOptions, String... more) {
    cluster.awaitLeader();
    return mount(
        withJavaOptions(javaOptions),
        Checkout.bin("distfs-mount"),
        folder,
        Stream.concat(
                Stream.of("--servers", cluster.addresses(), "-o", "write-behind=true"),
                Stream.of(more))
            .toList());
  }

  /** As {@link #of}, reading everything over the network, as from another machine. */
  public static TestMount remote(TestCluster cluster, Path folder, String... more) {
    List<String> options = new ArrayList<>(List.of("-o", "local-reads=false"));
    options.addAll(List.of(more));
    return of(cluster, folder, options.toArray(String[]::new));
  }

  /** Mounts with an embedded server whose data lies in {@code folder/data}. */
  public static TestMount embedded(Path folder, String... more) {
    return embeddedInJvm(folder, "", more);
  }

  /** As {@link #embedded}, with further options for the JVM. */
  public static TestMount embeddedInJvm(Path folder, String javaOptions, String... more) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--embedded",
                folder.resolve("data").toString(),
                "--listen",
                "127.0.0.1:" + embeddedPort(folder)));
    arguments.addAll(List.of(more));
    return mount(withJavaOptions(javaOptions), folder, arguments);
  }

  private static List<String> withJavaOptions(String more) {
    return List.of(
        "env",
        "DISTFS_JAVA_OPTS=" + System.getenv().getOrDefault("DISTFS_JAVA_OPTS", "") + " " + more);
  }

  /** Mounts what an embedded mount serves a second time, at {@code folder/mnt}. */
  public static TestMount beside(TestMount embedded, Path folder, String... more) {
    int port = embeddedPort(embedded.folder);
    List<String> arguments = new ArrayList<>(List.of("--servers", "127.0.0.1:" + port));
    arguments.addAll(List.of(more));
    return mount(folder, arguments);
  }

  /** The data folder remembers where its server listens, so every mount of it takes that port. */
  private static int embeddedPort(Path folder) {
    Path file = folder.resolve("port");
    try {
      if (!Files.exists(file)) {
        Files.writeString(file, Ports.free(1).getFirst().toString());
      }
      return Integer.parseInt(Files.readString(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A mount of an earlier version. */
  public static TestMount released(ReleasedBuild build, TestCluster cluster, Path folder) {
    return mount(
        List.of(), build.bin("distfs-mount"), folder, List.of("--servers", cluster.addresses()));
  }

  private static TestMount mount(Path folder, List<String> arguments) {
    return mount(List.of(), folder, arguments);
  }

  private static TestMount mount(List<String> prefix, Path folder, List<String> arguments) {
    // A kill stands for a crash of the machine, unless the test asks for a keeper. The tests are
    // about write-behind, on any kernel, unless they turn it off.
    return mount(
        prefix,
        Checkout.bin("distfs-mount"),
        folder,
        Stream.concat(Stream.of("-o", "keeper=off,write-behind=true"), arguments.stream())
            .toList());
  }

  private static TestMount mount(
      List<String> prefix, String launcher, Path folder, List<String> arguments) {

    TestMount mount = new TestMount(folder);
    KeptLogs.watch(mount.logFile);
    try {
      Files.createDirectories(mount.point);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<String> command = new ArrayList<>(prefix);
    command.addAll(List.of(launcher, mount.point.toString()));
    // Tests compare with a local filesystem, which has suid and dev.
    command.addAll(List.of("-o", "suid,dev,rescue-directory=" + folder.resolve("rescue")));
    command.addAll(arguments);
    command.addAll(
        List.of("--pid-file", mount.pidFile.toString(), "--log-file", mount.logFile.toString()));
    Shell.Output output;
    try {
      output = Shell.run(MOUNT_LIMIT, command);
    } catch (AssertionError timeout) {
      // The log is deleted with the test's directory.
      throw new AssertionError("mount timed out:\n" + mount.logTail(), timeout);
    }
    if (output.status() != 0) {
      throw new AssertionError("mount failed: " + output.text() + "\n" + mount.logTail());
    }
    return mount;
  }

  /** Where it is mounted. */
  public Path point() {
    return point;
  }

  /** A path below the mount point. */
  public Path path(String name) {
    return point.resolve(name);
  }

  /** Process id of the mount. */
  public long pid() {
    try {
      return Long.parseLong(Files.readString(pidFile).strip());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** kill -9 of the mount's process, and the stale mount point freed. */
  public void kill() {
    ProcessHandle process = handle();
    if (process != null) {
      process.destroyForcibly();
      awaitEnd(process);
    }
    Shell.run(Duration.ofSeconds(20), List.of("umount", "-l", point.toString()));
  }

  /** Unmounts as a user does, and waits until the process has ended: everything is flushed then. */
  public void unmount() {
    ProcessHandle process = handle();
    Shell.Output output =
        Shell.run(Duration.ofSeconds(END_SECONDS), List.of("umount", "-i", point.toString()));
    if (output.status() != 0) {
      throw new AssertionError("umount failed: " + output.text() + "\n" + logTail());
    }
    if (process != null) {
      awaitEndAfterUnmount(process);
    }
  }

  /** What it has logged so far. */
  public List<String> log() throws IOException {
    return Files.readAllLines(logFile);
  }

  /** The errors in its log, without the rest, which would push them out of a failure's message. */
  public List<String> errors() throws IOException {
    return log().stream().filter(line -> line.contains(" ERROR ")).toList();
  }

  /** The end of its log, for messages. */
  public String logTail() {
    try {
      List<String> lines = log();
      return String.join("\n", lines.subList(Math.max(0, lines.size() - 40), lines.size()));
    } catch (IOException e) {
      return "no log: " + e;
    }
  }

  /** Unmounts if still mounted, by force if it must be. */
  @Override
  public void close() {
    Shell.Output mounted =
        Shell.run(Duration.ofSeconds(20), List.of("findmnt", "-n", point.toString()));
    if (mounted.status() == 0) {
      Shell.Output output =
          Shell.run(Duration.ofSeconds(END_SECONDS), List.of("umount", "-i", point.toString()));
      if (output.status() != 0) {
        kill();
      }
    }
    ProcessHandle process = handle();
    if (process != null) {
      try {
        awaitEndAfterUnmount(process);
      } catch (AssertionError late) {
        process.destroyForcibly();
        throw late;
      }
    }
  }

  private @Nullable ProcessHandle handle() {
    if (!Files.exists(pidFile)) {
      return null;
    }
    return ProcessHandle.of(pid()).orElse(null);
  }

  /**
   * A mount namespace that a concurrent test has created holds a copy of this mount, which keeps
   * the daemon alive. Removing the mount point detaches the copies: see mount_namespaces(7).
   */
  private void awaitEndAfterUnmount(ProcessHandle process) {
    if (process.isAlive() && point.toFile().delete()) {
      try {
        Files.createDirectory(point);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    awaitEnd(process);
  }

  private void awaitEnd(ProcessHandle process) {
    try {
      await()
          .atMost(Duration.ofSeconds(END_SECONDS))
          .until(() -> MountProcesses.hasExited(process));
    } catch (ConditionTimeoutException e) {
      throw new AssertionError("mount process still runs\n" + logTail(), e);
    }
  }
}
