package io.distfs.mount.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.libc.FileDescriptors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who looks after the users of a mount that is killed. */
class KillWatchTest {
  private static final int SECONDS_MAX = 20;
  private static final int SIGTERM = 15;

  /** Its first thread ends, as all do that can after kill -9; another one stays. */
  private static final String HALF_GONE =
      """
      import ctypes, sys, threading
      threading.Thread(target=sys.stdin.read).start()
      ctypes.CDLL(None).pthread_exit(None)
      """;

  @TempDir private Path folder;

  private static void awaitEnd(KillWatch watch) {
    Awaitility.await().atMost(SECONDS_MAX, TimeUnit.SECONDS).until(() -> watch.handle().isEmpty());
  }

  @Test
  void connectionsAreNamedByTheKernelsDeviceNumber() {
    assertThat(KillWatch.connection("0:52")).isEqualTo("52");
    assertThat(KillWatch.connection("7:3")).isEqualTo("7340035");
  }

  @Test
  void theConnectionOfAProcessThatWasKilledAndCannotEndIsEnded() throws Exception {
    Path abort = Files.createFile(folder.resolve("abort"));
    Process killed = new ProcessBuilder("python3", "-c", HALF_GONE).start();
    try (KillWatch watch = KillWatch.watch(killed.pid(), abort, KillWatch.Plan.ABORT)) {
      awaitEnd(watch);
      assertThat(abort).hasContent("1");
    } finally {
      killed.destroyForcibly();
    }
  }

  @Test
  void aSuccessorThatLosesToARivalDoesNotEndTheConnection() throws Exception {
    Path abort = Files.createFile(folder.resolve("abort"));
    Process killed = new ProcessBuilder("python3", "-c", HALF_GONE).start();
    int descriptor = FileDescriptors.open(Path.of("/dev/null"));
    // The rival frees the stuck daemon, and this successor is refused.
    List<String> loser = List.of("sh", "-c", "kill -KILL " + killed.pid() + "; exit 36");
    var plan =
        new KillWatch.Plan(
            KillWatch.Restarts.IF_STUCK, loser, List.of(descriptor, descriptor), null, List.of());
    try (KillWatch watch = KillWatch.watch(killed.pid(), abort, plan)) {
      awaitEnd(watch);
      assertThat(killed.waitFor(SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
      assertThat(abort).isEmptyFile();
    } finally {
      killed.destroyForcibly();
      FileDescriptors.close(descriptor);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"distfs-mount-is-ready", "distfs-mount-has-ended"})
  void failedStartsAreRepeatedUntilOneIsFinal(String lastWord) throws Exception {
    Path starts = folder.resolve("starts");
    Process killed = new ProcessBuilder("python3", "-c", HALF_GONE).start();
    int descriptor = FileDescriptors.open(Path.of("/dev/null"));
    String script =
        "printf x >>$0; if [ $(cat $0) = xxx ]; then kill -KILL %d; echo %s; fi; exit 2"
            .formatted(killed.pid(), lastWord);
    var plan =
        new KillWatch.Plan(
            KillWatch.Restarts.ALWAYS,
            List.of("sh", "-c", script, starts.toString()),
            List.of(descriptor, descriptor),
            null,
            List.of());
    try (KillWatch watch = KillWatch.watch(killed.pid(), null, plan)) {
      awaitEnd(watch);
      assertThat(starts).hasContent("xxx");
    } finally {
      killed.destroyForcibly();
      FileDescriptors.close(descriptor);
    }
  }

  @Test
  void aSuccessorThatIsToldToStopIsFollowedByOneOnTheAbortedConnection() throws Exception {
    Path abort = Files.createFile(folder.resolve("abort"));
    Process killed = new ProcessBuilder("python3", "-c", HALF_GONE).start();
    int descriptor = FileDescriptors.open(Path.of("/dev/null"));
    String script =
        "[ -s $0 ] || exit 143; kill -KILL %d; echo flushed >>$0; echo distfs-mount-is-ready"
            .formatted(killed.pid());
    var plan =
        new KillWatch.Plan(
            KillWatch.Restarts.ALWAYS,
            List.of("sh", "-c", script, abort.toString()),
            List.of(descriptor, descriptor),
            null,
            List.of());
    try (KillWatch watch = KillWatch.watch(killed.pid(), abort, plan)) {
      awaitEnd(watch);
      assertThat(abort).hasContent("1\nflushed");
    } finally {
      killed.destroyForcibly();
      FileDescriptors.close(descriptor);
    }
  }

  @Test
  void itEndsWithTheMountAndNotByASignalBefore() throws Exception {
    Path abort = Files.createFile(folder.resolve("abort"));
    KillWatch watch = KillWatch.watch(ProcessHandle.current().pid(), abort, KillWatch.Plan.ABORT);
    Awaitility.await().until(() -> ignoresTermination(watch)); // a moment after its start
    assertThat(watch.handle().orElseThrow().destroy()).isTrue();
    assertThat(watch.handle().orElseThrow().isAlive()).isTrue();
    watch.close();
    awaitEnd(watch);
    assertThat(abort).isEmptyFile();
  }

  /** By the set of ignored signals in proc(5), the first of which is the lowest bit. */
  private static boolean ignoresTermination(KillWatch watch) throws IOException {
    Path status = Path.of("/proc", Long.toString(watch.handle().orElseThrow().pid()), "status");
    return Files.readAllLines(status).stream()
        .filter(line -> line.startsWith("SigIgn:"))
        .mapToLong(line -> Long.parseUnsignedLong(line.substring(7).strip(), 16))
        .anyMatch(signals -> (signals & 1L << (SIGTERM - 1)) != 0);
  }
}
