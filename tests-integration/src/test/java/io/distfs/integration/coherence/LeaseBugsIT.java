package io.distfs.integration.coherence;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Shell;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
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
  @EnumSource
  void isFoundWithinAMinute(LeaseBug bug) throws IOException {
    List<String> options =
        new ArrayList<>(List.of("-proc:none", "-cp", CLASSES, "-d", folder.toString()));
    bug.plant(folder).forEach(source -> options.add(source.toString()));
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(System.in, System.out, System.err, options.toArray(String[]::new));
    assertThat(status).as("status of the compiler").isZero();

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
        "-Ddistfs.fork=" + Integer.getInteger("distfs.fork", 0),
        "-cp",
        folder + File.pathSeparator + CLASSES,
        LeaseBugMain.class.getName(),
        bug.name(),
        folder.toString());
  }
}
