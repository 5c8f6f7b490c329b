package io.distfs.integration.volumes;

import static io.distfs.integration.volumes.CsiClient.GIB;
import static io.distfs.integration.volumes.CsiClient.assertRefused;
import static io.distfs.integration.volumes.CsiClient.await;
import static io.distfs.integration.volumes.CsiClient.cloned;
import static io.distfs.integration.volumes.CsiClient.restored;
import static io.distfs.integration.volumes.CsiClient.volume;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.csi.proto.CreateVolumeResponse;
import io.distfs.integration.harness.Shell;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A controller that is killed, or whose caller gives up, within a call. */
final class InterruptedControllerIT {
  private static final int FILES = 3_000;

  @TempDir private static Path shared;
  private static Driver driver;
  private static CsiClient csi;

  @BeforeAll
  static void start() throws IOException {
    driver = new Driver(shared);
    csi = driver.controller.client;
  }

  @AfterAll
  static void stop() {
    driver.close();
  }

  @Test
  void killsWithinCreateCloneAndDeleteLeaveNothingHalfDone() throws IOException {
    var _ = csi.begin(volume("first", GIB));
    signalAt("KILL", "first/.new-*");
    restartWithout("first");
    csi.eventually(() -> csi.create(volume("first", GIB)));
    fill("first");

    var _ = csi.begin(cloned("second", GIB, "first"));
    signalAt("KILL", "second/.new-*");
    restartWithout("second");
    csi.eventually(() -> csi.create(cloned("second", GIB, "first")));
    assertThat(driver.run("diff -r first/data second/data; ls -A second")).isEqualTo("data");

    csi.delete("second");
    driver.controller.kill();
    assertThat(driver.run("ls -A second")).startsWith(".old-");
    restartWithout("second");
    driver.awaitGone("second");
    assertThat(driver.run("find first/data -type f").lines()).hasSize(FILES);
  }

  @Test
  void aCopyOutlivesItsCallAndAdmitsNoSecond() {
    csi.create(volume("origin", GIB));
    fill("origin");
    String snapshot = csi.snapshot("origin", "s").getSnapshotId();
    long server = driver.cluster.servers().getFirst().pid();
    Future<CreateVolumeResponse> call = csi.begin(restored("copy", GIB, snapshot));
    signalAt("STOP", server, "copy/.new-*");
    try {
      assertThat(call.cancel(true)).isTrue();
      assertRefused(
          Status.ABORTED, "still running", () -> csi.create(restored("copy", GIB, snapshot)));
      assertRefused(Status.ABORTED, "still running", () -> csi.delete("copy"));
      assertRefused(
          Status.FAILED_PRECONDITION, "being created", () -> csi.deleteSnapshot(snapshot));
    } finally {
      Shell.bash("kill -CONT " + server);
    }

    await("the copy").until(() -> csi.volumes().contains("copy"));
    assertThat(driver.run("diff -r origin/data copy/data")).isEmpty();
  }

  @Test
  void aPausedControllerCannotCommitAfterItsReplacement() throws IOException {
    Future<CreateVolumeResponse> late =
        csi.begin(volume("fenced", GIB).putParameters("mode", "0700"));
    signalAt("STOP", "fenced/.new-*");
    try (Plugin replacement =
        new Plugin(
            shared.resolve("replacement"), "controller", "--servers", driver.cluster.addresses())) {
      replacement.client.eventually(() -> replacement.client.create(volume("fenced", GIB)));
    } finally {
      Shell.bash("kill -CONT " + driver.controller.pid());
    }

    assertThat(late)
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableOfType(ExecutionException.class);
    assertThat(driver.run("ls -A fenced; stat -c %a fenced/data")).isEqualTo("data\n777");
  }

  private static void fill(String volume) {
    driver.run(
        "cd %s/data; for d in {1..%d}; do mkdir $d; seq 10 | split -l 1 - $d/; done; sync ."
            .formatted(volume, FILES / 10));
  }

  private static void signalAt(String signal, String pattern) {
    signalAt(signal, driver.controller.pid(), pattern);
  }

  /** Shell builtins only, so that no process has to start between the sighting and the signal. */
  private static void signalAt(String signal, long pid, String pattern) {
    driver.run("until compgen -G '%s'; do :; done; kill -%s %d".formatted(pattern, signal, pid));
  }

  private static void restartWithout(String volume) throws IOException {
    driver.controller.kill();
    driver.controller.start();
    assertThat(csi.volumes()).doesNotContain(volume);
  }
}
