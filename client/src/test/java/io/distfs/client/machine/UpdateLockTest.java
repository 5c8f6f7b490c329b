package io.distfs.client.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UpdateLockTest {
  private static final Duration SHORT = Duration.ofMillis(50);

  @TempDir private Path directory;

  /** Holds the lock of a file until its input ends. */
  static final class Holder {
    private Holder() {}

    public static void main(String[] arguments) throws IOException {
      UpdateLock.run(
          Path.of(arguments[0]),
          SHORT,
          () -> {
            System.out.println("locked");
            byte[] _ = System.in.readAllBytes();
          });
    }
  }

  @Test
  void anotherProcessExcludesUpdatesUntilItDies() throws IOException {
    Path file = directory.resolve("list");
    UpdateLock.Update update = () -> Files.writeString(file, "updated");
    Process holder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Holder.class.getName(),
                file.toString())
            .start();
    try {
      assertThat(holder.inputReader().lines().anyMatch("locked"::equals)).isTrue();
      assertThatThrownBy(() -> UpdateLock.run(file, SHORT, update))
          .hasMessageContaining("another process holds " + file + ".lock");
      assertThat(file).doesNotExist();
    } finally {
      holder.destroyForcibly();
    }
    UpdateLock.run(file, Duration.ofMinutes(1), update);
    assertThat(file).hasContent("updated");
  }

  @Test
  @Tag("root")
  void onlyTheOwnerOfTheDirectoryCanOpenALockThatRootCreates() throws IOException {
    Files.setAttribute(directory, "unix:uid", 4242);
    UpdateLock.run(directory.resolve("list"), SHORT, () -> {});
    Path lock = directory.resolve("list.lock");
    assertThat(Files.getAttribute(lock, "unix:uid")).isEqualTo(4242);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(lock)))
        .isEqualTo("rw-------");
  }
}
