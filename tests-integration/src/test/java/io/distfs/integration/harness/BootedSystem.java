package io.distfs.integration.harness;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A minimal Debian with systemd, booted in a container that has no network but its own loopback and
 * no Java. Used by one thread.
 */
public final class BootedSystem implements AutoCloseable {
  private static final Duration INSTALL_MAX = Duration.ofMinutes(20);
  private static final Duration BOOT_MAX = Duration.ofMinutes(3);

  /** What is mounted may have something to flush. */
  private static final Duration STOP_MAX = Duration.ofMinutes(3);

  private final Path root;
  private final Path console;
  private @Nullable Process container;

  private BootedSystem(Path root) {
    this.root = root;
    this.console = root.resolveSibling(root.getFileName() + ".console");
  }

  /** Installs a release of Debian into a folder, and boots it. */
  public static BootedSystem of(String release, Path root) throws IOException {
    install(release, root, "systemd-sysv,dbus,iproute2");
    BootedSystem system = new BootedSystem(root);
    try {
      system.boot();
      return system;
    } catch (IOException | RuntimeException e) {
      system.close();
      throw e;
    }
  }

  /**
   * Installs a release of Debian into a folder, as small as it gets, with these packages. Beside it
   * lies its /dev/fuse: that of this machine may not be for everybody.
   */
  public static void install(String release, Path root, String packages) {
    Shell.bash(
        INSTALL_MAX,
        """
        debootstrap --variant=minbase --include=%2$s %1$s '%3$s'
        ln -sf ../proc/self/mounts '%3$s/etc/mtab'
        mknod -m 666 '%3$s.fuse' c 10 229
        """
            .formatted(release, packages, root));
  }

  /** Runs a bash script on an installed system that is not booted, as a user who is made for it. */
  public static String runAsUser(Path root, String script) throws IOException {
    Files.writeString(root.resolve("srv/script"), script);
    Shell.ok(List.of("chroot", root.toString(), "useradd", "--create-home", "someone"));
    List<String> command = container(root);
    command.addAll(List.of("--pipe", "runuser", "-l", "someone", "-c"));
    command.add("bash -euo pipefail /srv/script");
    return Shell.ok(command);
  }

  private static List<String> container(Path root) {
    List<String> command = new ArrayList<>(List.of("systemd-nspawn", "--quiet"));
    command.addAll(List.of("--directory=" + root, "--bind=" + root + ".fuse:/dev/fuse"));
    command.addAll(List.of("--private-network", "--register=no"));
    if (!Files.exists(Path.of("/run/systemd/system"))) {
      command.add("--keep-unit"); // nobody here could make one for it
    }
    return command;
  }

  /** Its root folder. */
  public Path root() {
    return root;
  }

  /** Runs a bash script in it as root; returns its output; fails unless it exits with 0. */
  public String run(String script) {
    return Shell.ok(inside(script));
  }

  /** Shuts it down in order, and boots it again. */
  public void reboot() throws IOException, InterruptedException {
    Shell.run(Shell.LIMIT, inside("systemctl poweroff")); // which may end this, too
    awaitEnd();
    boot();
  }

  private void boot() throws IOException {
    List<String> command = container(root);
    command.addAll(List.of("--boot", "--console=read-only"));
    container =
        new ProcessBuilder(command)
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectErrorStream(true)
            .redirectOutput(console.toFile())
            .start();
    await()
        .atMost(BOOT_MAX)
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () -> Shell.run(Shell.LIMIT, inside("systemctl is-system-running")).text().strip(),
            state -> state.equals("running") || state.equals("degraded"));
  }

  private List<String> inside(String script) {
    List<String> command = new ArrayList<>(List.of("nsenter", "--target", Long.toString(init())));
    command.addAll(List.of("--mount", "--uts", "--ipc", "--net", "--pid", "--cgroup"));
    command.addAll(List.of("--root", "--wd", "env", "-i", "PATH=/usr/sbin:/usr/bin:/sbin:/bin"));
    command.addAll(List.of("bash", "-euo", "pipefail", "-c", script));
    return command;
  }

  /** The container's first process; 0, which nsenter refuses, while it is not there yet. */
  private long init() {
    return running().children().findFirst().map(ProcessHandle::pid).orElse(0L);
  }

  private Process running() {
    Process process = container;
    if (process == null || !process.isAlive()) {
      throw new IllegalStateException("the system in " + root + " is not up; see " + console);
    }
    return process;
  }

  private void awaitEnd() throws InterruptedException {
    if (!running().waitFor(STOP_MAX.toSeconds(), TimeUnit.SECONDS)) {
      throw new AssertionError("the system in " + root + " does not shut down; see " + console);
    }
  }

  /** Ends it at once, and removes it. */
  @Override
  public void close() {
    Process process = container;
    if (process != null) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().onExit().join();
    }
    remove(root);
  }

  /** Removes what was installed; the test's folder would follow it link by link. */
  public static void remove(Path root) {
    Shell.ok(List.of("rm", "-rf", "--one-file-system", root.toString()));
  }
}
