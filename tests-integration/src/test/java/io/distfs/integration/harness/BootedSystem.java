package io.distfs.integration.harness;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A minimal Debian with systemd, booted in a container that has no Java, and no network but its own
 * loopback or that of a test's host. Used by one thread.
 */
public final class BootedSystem implements AutoCloseable {
  private static final Duration INSTALL_MAX = Duration.ofMinutes(20);
  private static final Duration BOOT_MAX = Duration.ofMinutes(3);

  /** What is mounted may have something to flush. */
  private static final Duration STOP_MAX = Duration.ofMinutes(3);

  private static final String NO_NETWORK = "--private-network";

  private final Path root;
  private final String network;
  private final OwnControlGroup group = new OwnControlGroup("distfs-" + UUID.randomUUID());
  private final Path console;
  private @Nullable Process container;

  private BootedSystem(Path root, String network) {
    this.network = network;
    this.root = root;
    this.console = root.resolveSibling(root.getFileName() + ".console");
  }

  /** Installs a release of Debian into a folder, and boots it. */
  public static BootedSystem of(String release, Path root) throws IOException {
    install(release, root, "systemd-sysv,dbus,iproute2");
    return booted(root, NO_NETWORK);
  }

  /** Boots a copy of what was installed, on a host; it is called as its folder is. */
  public static BootedSystem copyOf(Path image, Path root, TestHosts.Host host) throws IOException {
    Shell.bash(
        """
        cp -a '%1$s' '%2$s'; cp -a '%1$s.fuse' '%2$s.fuse'
        cd '%2$s' && basename "$PWD" >etc/hostname && : >etc/machine-id && rm -f var/lib/dbus/machine-id
        """
            .formatted(image, root));
    return booted(root, "--network-namespace-path=/run/netns/" + host.namespace());
  }

  private static BootedSystem booted(Path root, String network) throws IOException {
    BootedSystem system = new BootedSystem(root, network);
    try {
      system.boot();
      return system;
    } catch (IOException | RuntimeException e) {
      system.close();
      throw e;
    }
  }

  /**
   * Installs a release of Debian into a folder, as small as it gets, with these packages and those
   * that DistFS depends on. Beside it lies its /dev/fuse: that of this machine may not be for
   * everybody.
   */
  public static void install(String release, Path root, String packages) {
    Shell.bash(
        INSTALL_MAX,
        """
        debootstrap --variant=minbase --include=ca-certificates,%2$s %1$s '%3$s'
        ln -sf ../proc/self/mounts '%3$s/etc/mtab'
        mknod -m 666 '%3$s.fuse' c 10 229
        """
            .formatted(release, packages, root));
  }

  /** Runs a bash script on an installed system that is not booted, as a user who is made for it. */
  public static String runAsUser(Path root, String script) throws IOException {
    Files.writeString(root.resolve("srv/script"), script);
    Shell.ok(List.of("chroot", root.toString(), "useradd", "--create-home", "someone"));
    List<String> command = container(root, NO_NETWORK);
    command.addAll(List.of("--pipe", "runuser", "-l", "someone", "-c"));
    command.add("bash -euo pipefail /srv/script");
    return Shell.ok(command);
  }

  private static List<String> container(Path root, String network) {
    List<String> command = new ArrayList<>(List.of("systemd-nspawn", "--quiet"));
    command.addAll(List.of("--directory=" + root, "--bind=" + root + ".fuse:/dev/fuse"));
    command.addAll(List.of(network, "--register=no"));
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
    List<String> command = container(root, network);
    command.addAll(List.of("--boot", "--console=read-only"));
    container =
        new ProcessBuilder(group.command(command))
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
    group.remove();
    remove(root);
  }

  /** Removes what was installed; the test's folder would follow it link by link. */
  public static void remove(Path root) {
    Shell.ok(List.of("rm", "-rf", "--one-file-system", root.toString()));
  }
}
