package io.distfs.integration.coherence;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.SourceEdit;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows that the scenes can fail: each bug is compiled into the product, and has to be seen. */
@Tag("full")
final class LeaseBugsIT {
  private static final String CLASSES = System.getProperty("java.class.path", "");

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "SNAPSHOT")
  void isFoundWithinAMinute(LeaseBug bug) throws IOException {
    SourceEdit.compile(bug.edits(), folder);

    long begun = System.nanoTime();
    String said = Shell.run(Duration.ofMinutes(1), search(bug)).text();
    System.out.printf("%s, %.1f s: %s%n", bug, (System.nanoTime() - begun) / 1e9, said);
    assertThat(said).contains(LeaseBugMain.FOUND);
  }

  private List<String> search(LeaseBug bug) {
    return List.of(
        System.getProperty("java.home") + "/bin/java",
        "-Xmx1g",
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow",
        "-Djava.io.tmpdir=" + folder,
        "-Ddistfs.root=" + Checkout.file("."),
        "-cp",
        folder + File.pathSeparator + CLASSES,
        LeaseBugMain.class.getName(),
        bug.name(),
        folder.toString());
  }
}
