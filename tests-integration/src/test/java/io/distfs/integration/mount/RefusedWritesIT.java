package io.distfs.integration.mount;

import static io.distfs.integration.syscall.Flags.F_WRLCK;
import static io.distfs.integration.syscall.Flags.MAP_SHARED;
import static io.distfs.integration.syscall.Flags.O_CREAT;
import static io.distfs.integration.syscall.Flags.O_RDWR;
import static io.distfs.integration.syscall.Flags.PROT_READ;
import static io.distfs.integration.syscall.Flags.PROT_WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Cli;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import io.distfs.integration.syscall.Data;
import io.distfs.integration.syscall.Descriptors;
import io.distfs.integration.syscall.Locks;
import io.distfs.integration.syscall.Mapping;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The kernel copies a write into its pages before the mount can refuse it. */
@ParameterizedClass
@ValueSource(strings = {"direct", "jnr"})
@SuppressWarnings("NullAway.Init") // set before each invocation of the class
final class RefusedWritesIT {
  private static final int PAGE_BYTES = 4096;

  @TempDir private static Path directory;
  private static TestCluster cluster;
  private static TestMount mount;

  @Parameter String adapter = "";

  @BeforeParameterizedClassInvocation
  static void mount(String adapter) {
    Path own = directory.resolve(adapter);
    cluster =
        TestCluster.start(
            List.of(own.resolve("server")), "2GiB", List.of(), "session-timeout: 10s");
    mount = TestMount.of(cluster, own, "--adapter", adapter);
  }

  @AfterParameterizedClassInvocation
  static void unmount() {
    try (TestCluster _ = cluster) {
      mount.close();
    }
  }

  @AfterEach
  void closeFiles() {
    Descriptors.closeAll();
  }

  private static int open(Path file) {
    return Descriptors.open(file.toString(), O_RDWR | O_CREAT, 0600);
  }

  /** A part of a page stays only if the page was cached, a whole page in any case. */
  @ParameterizedTest
  @ValueSource(ints = {100, PAGE_BYTES})
  void bytesOverTheQuotaAreNotReadable(int length) throws IOException {
    Path limited = Files.createTempDirectory(mount.point(), "limited");
    Cli.ok("set", limited.toString(), "quota=4KiB");
    int file = open(limited.resolve("sparse"));
    Data.pwrite(file, "a".repeat(PAGE_BYTES), PAGE_BYTES);
    assertThat(Data.pread(file, PAGE_BYTES, 0)).hasSize(PAGE_BYTES).containsOnly(0);

    assertThatThrownBy(() -> Data.pwrite(file, "b".repeat(length), 0))
        .hasMessageEndingWith("EDQUOT");

    assertThat(Data.preadText(file, length, 0).replace('\0', '_')).isEqualTo("_".repeat(length));
  }

  @Test
  void onlyTheRefusedWriteReportsTheQuota() throws IOException {
    Path limited = Files.createTempDirectory(mount.point(), "limited");
    Cli.ok("set", limited.toString(), "quota=4KiB");
    int writer = open(limited.resolve("full"));
    int other = open(limited.resolve("full"));
    Data.pwrite(writer, "a".repeat(PAGE_BYTES), 0);

    assertThatThrownBy(() -> Data.pwrite(writer, "b".repeat(PAGE_BYTES), PAGE_BYTES))
        .hasMessageEndingWith("EDQUOT");

    for (int descriptor : List.of(other, writer, open(limited.resolve("full")))) {
      assertThatCode(() -> Data.fsync(descriptor)).doesNotThrowAnyException();
    }
  }

  /** Unlike a write, a store has returned before the quota refuses it. */
  @Test
  void aRefusedStoreToAMappingIsReported() throws IOException {
    Path limited = Files.createTempDirectory(mount.point(), "limited");
    Cli.ok("set", limited.toString(), "quota=4KiB");
    int file = open(limited.resolve("sparse"));
    Data.pwrite(file, "a".repeat(PAGE_BYTES), PAGE_BYTES);

    try (Mapping hole = Mapping.mmap(file, PAGE_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, 0)) {
      hole.put(0, "stored");

      assertThatThrownBy(() -> Data.fsync(file)).hasMessageMatching(".*(EDQUOT|EIO)");
    }
  }

  /** On a mount of its own, whose later calls may report the loss. */
  @Test
  void bytesWrittenAfterTheLossOfALockAreNotReadable(@TempDir Path own) {
    try (TestMount evicted = TestMount.of(cluster, own, "--adapter", adapter)) {
      try {
        writeAfterTheLossOfALock(evicted);
      } finally {
        Descriptors.closeAll();
      }
    }
  }

  private static void writeAfterTheLossOfALock(TestMount evicted) {
    Path path = evicted.path("locked");
    int locked = open(path);
    Data.pwrite(locked, "stored", 0);
    Data.fsync(locked);
    Locks.setLock(locked, F_WRLCK, 0, 0);
    evict(evicted);
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> Data.pwrite(locked, "stored", 0))
                    .hasMessageEndingWith("EIO"));
    int reopened = open(path);
    assertThat(Data.preadText(reopened, 6, 0)).isEqualTo("stored");

    assertThatThrownBy(() -> Data.pwrite(locked, "failed", 0)).hasMessageEndingWith("EIO");

    assertThat(Data.preadText(reopened, 6, 0)).isEqualTo("stored");
  }

  private static void evict(TestMount evicted) {
    Shell.bash(
        """
        session=$('%1$s' mounts --servers %2$s | awk '$3 == "%3$s" { print $1 }')
        '%1$s' mounts evict "$session" --yes --servers %2$s
        """
            .formatted(Checkout.bin("distfs"), cluster.addresses(), evicted.point()));
  }
}
