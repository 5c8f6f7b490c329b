package io.distfs.integration.mount;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestMount;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One SQLite database, written for an hour through two mounts. */
final class SqliteHourIT {
  @TempDir private Path folder;

  @Test
  void sqliteOnTwoMountsKeepsItsBooks() throws IOException {
    keepBooks(Duration.ofSeconds(5));
  }

  @Test
  @Tag("full")
  void sqliteOnTwoMountsKeepsItsBooksForAnHour() throws IOException {
    keepBooks(Duration.ofHours(1));
  }

  private void keepBooks(Duration time) throws IOException {
    TestMount first = TestMount.embedded(folder);
    TestMount second = TestMount.beside(first, folder.resolve("second"));
    try (first;
        second) {
      Shell.bash(
          time.plusMinutes(15),
          "python3 '%1$s' delete %2$d '%3$s' '%4$s' '%3$s' '%4$s'"
              .formatted(
                  Checkout.file("tests-integration/src/test/resources/tools/bank.py"),
                  time.toSeconds(),
                  first.path("base"),
                  second.path("base")));
    } catch (AssertionError e) {
      throw new AssertionError(
          e.getMessage() + "\n" + first.logTail() + "\n" + second.logTail(), e);
    }
    for (TestMount ended : List.of(first, second)) {
      assertThat(ended.errors()).isEmpty();
    }
  }
}
