package io.distfs.integration.qemu;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.KeptLogs;
import io.distfs.integration.harness.OptionalTool;
import io.distfs.integration.harness.Shell;
import io.distfs.shared.cluster.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A kernel in QEMU, emulated because CI has no KVM. The guest sees the host's files as they were at
 * its first look, and changes only {@code /share}; {@code /scratch} is a tmpfs. Its network reaches
 * one server, at the same loopback address as on the host. Not thread-safe.
 */
final class VirtualMachine implements AutoCloseable {
  /** For the boot, and for each script. A JVM starts about thirty times slower than on the host. */
  private static final Duration STEP_LIMIT = Duration.ofMinutes(8);

  private final Path share;
  private final Path console;
  private final Process qemu;
  private int jobCount;

  /** Begins to boot a kernel from {@link #kernel}. */
  VirtualMachine(Path kernel, Path directory, HostPort server) throws IOException {
    share = Files.createDirectories(directory.resolve("share"));
    console = directory.resolve("console.log");
    KeptLogs.watch(console);
    // One processor: a second one makes the emulation slower, most of all on a busy host.
    String command =
        """
        mkdir initrd
        cp -r "$1/modules" /bin/busybox initrd
        cp "$2" initrd/init
        (cd initrd; find . | ./busybox cpio -o -H newc) >initrd.cpio
        exec setpriv --pdeathsig KILL qemu-system-x86_64 -accel tcg -cpu qemu64 -smp 1 -m 2560 \\
          -nodefaults -display none -serial stdio -no-reboot -kernel "$1/vmlinuz" -initrd initrd.cpio \\
          -append "console=ttyS0 quiet panic=-1 mitigations=off no_timer_check port=$3" \\
          -virtfs local,path=/,mount_tag=host,security_model=none,readonly=on,multidevs=remap \\
          -virtfs local,path=share,mount_tag=share,security_model=none \\
          -device virtio-net-pci,netdev=net,romfile= \\
          -netdev "user,id=net,restrict=on,guestfwd=tcp:10.0.2.100:$3-cmd:socat - TCP:127.0.0.1:$3,,nodelay"
        """;
    String init = Checkout.file("tests-integration/src/test/resources/tools/guest-init").toString();
    String port = Integer.toString(server.port());
    qemu =
        new ProcessBuilder(List.of("bash", "-ec", command, "qemu", kernel.toString(), init, port))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(console.toFile())
            .start();
  }

  /**
   * A kernel that {@code scripts/test-tools.bash} has unpacked, or the one in the directory that
   * the property {@code distfs.kernel} names. Aborts the test if it is missing.
   */
  static Path kernel(String name) {
    String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
    String home = System.getProperty("user.home");
    Path usual = Path.of(cache.isEmpty() ? home + "/.cache" : cache, "distfs-tests/kernels", name);
    Path kernel = Path.of(System.getProperty("distfs.kernel", usual.toString()));
    OptionalTool.QEMU.require(Files.exists(kernel.resolve("package")));
    return kernel;
  }

  /** Where the host sees a file of the guest's {@code /share}. */
  Path shared(String name) {
    return share.resolve(name);
  }

  /** As {@link Shell#bash(String)}, in the guest. */
  String bash(String script) throws IOException {
    awaitFile(shared("booted"), console);
    String job = "job" + ++jobCount;
    Files.writeString(shared(job + ".sh"), script);
    Path output = Files.createFile(shared(job + ".out"));
    qemu.outputWriter().append(job).append('\n').flush();
    awaitFile(shared(job + ".status"), output);
    String text = Files.readString(output, ISO_8859_1);
    assertThat(Files.readString(shared(job + ".status")).strip())
        .as("exit status of%n%s%nwhich printed%n%s", script, text)
        .isEqualTo("0");
    return text;
  }

  private void awaitFile(Path file, Path output) throws IOException {
    try {
      await().atMost(STEP_LIMIT).until(() -> Files.exists(file) || !qemu.isAlive());
    } catch (ConditionTimeoutException e) {
      throw new AssertionError("the guest hangs:\n" + Files.readString(output, ISO_8859_1), e);
    }
    if (!qemu.isAlive()) {
      throw new AssertionError("QEMU has exited:\n" + Files.readString(console, ISO_8859_1));
    }
  }

  /** Cuts the power. */
  @Override
  public void close() {
    qemu.destroyForcibly().onExit().join();
  }
}
