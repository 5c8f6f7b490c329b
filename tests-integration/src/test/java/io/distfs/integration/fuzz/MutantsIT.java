package io.distfs.integration.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.access.AccessTimePolicy;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.client.vfs.DistfsClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.integration.harness.LoopDevice;
import io.distfs.integration.harness.Ports;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.syscall.Names;
import io.distfs.mount.adapter.FuseAdapter;
import io.distfs.mount.adapter.FuseSettings;
import io.distfs.mount.adapter.NodeIds;
import io.distfs.mount.direct.DirectMount;
import io.distfs.server.EmbeddedServer;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.InodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Whether random calls would notice: filesystems with one rule broken each, mounted from within
 * this JVM over a real server.
 */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MutantsIT {
  private static final int MEBIBYTES = 512;

  /** Counted, not timed: a busy machine plays fewer in a minute. */
  private static final int SEQUENCES_MAX = 60;

  private static final int CONTROL_SEQUENCES = 30;
  private static final Duration END_MAX = Duration.ofSeconds(20);
  private static final Duration KERNEL_CACHE = Duration.ofMillis(500);
  private static final int THREADS = 8;

  private final Path folder;
  private final LoopDevice ext4;
  private final EmbeddedServer server;
  private final Vfs client;

  MutantsIT(@TempDir Path folder) throws IOException {
    this.folder = folder;
    ext4 = LoopDevice.ext4(folder.resolve("ext4"), MEBIBYTES);
    ext4.remountWith("noatime");
    HostPort address = new HostPort("127.0.0.1", Ports.free(1).getFirst());
    server = EmbeddedServer.start(folder.resolve("server"), address, failure -> {});
    client = DistfsClient.connect(settings(address));
    Files.createDirectory(folder.resolve("mnt"));
  }

  private static ClientSettings settings(HostPort address) {
    return ClientSettings.defaults(List.of(address), "mutants")
        .withAccessTimes(AccessTimePolicy.NONE);
  }

  @AfterAll
  void stop() {
    client.close(END_MAX);
    server.close();
    ext4.close();
  }

  /** Else the way they are mounted is what is found. */
  @Test
  void whatIsNoMutantIsNotFound() throws InterruptedException {
    assertThat(findingSeed("none", new ForwardingVfs(client), CONTROL_SEQUENCES)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void isFound(Mutant mutant) throws InterruptedException {
    OptionalLong seed = findingSeed(mutant.name(), mutant.of(client), SEQUENCES_MAX);
    System.out.printf("mutant %s found by %s%n", mutant, seed);
    assertThat(seed).isPresent();
  }

  private OptionalLong findingSeed(String name, Vfs vfs, int sequences)
      throws InterruptedException {
    Path point = folder.resolve("mnt");
    FuseSettings settings =
        new FuseSettings(
            point.toString(),
            "mutant",
            List.of("default_permissions", "allow_other"),
            THREADS,
            KERNEL_CACHE,
            KERNEL_CACHE,
            false,
            false,
            new NodeIds(InodeId.ROOT));
    try (FuseAdapter mount = DirectMount.open(settings, vfs);
        Unmounting _ = () -> unmount(mount, point)) {
      return OwnThread.run(() -> findingSeed(name, sequences));
    }
  }

  private interface Unmounting extends AutoCloseable {
    @Override
    void close();
  }

  // What cannot be unmounted is detached: nobody will answer there, and cleaning up would wait.
  private static void unmount(FuseAdapter mount, Path point) {
    Shell.Output output = Shell.run(END_MAX, List.of("umount", "-i", point.toString()));
    if (output.status() != 0) {
      Shell.ok(List.of("umount", "--lazy", point.toString()));
      throw new AssertionError("it cannot be unmounted: " + output.text());
    }
    assertThat(endsInTime(mount)).as("the mount has ended").isTrue();
  }

  private static boolean endsInTime(FuseAdapter mount) {
    try {
      return mount.awaitEnd(END_MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  // In folders of its own: what a mutant made may not even be removable.
  private OptionalLong findingSeed(String name, int sequences) {
    Path judge = ext4.mountPoint().resolve(name);
    Path subject = folder.resolve("mnt").resolve(name);
    Names.mkdir(judge.toString(), 0755);
    Names.mkdir(subject.toString(), 0755);
    Choice choice = Choice.all().withoutPages();
    Differential differential =
        new Differential(judge, Differential.Subject.mounted(subject), choice);
    return LongStream.rangeClosed(1, sequences).filter(differential::differs).findFirst();
  }
}
