package io.distfs.integration.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.SourceEdit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A change of the product must not leave {@link PlantedBugsIT} with a bug that cannot be built. */
final class PlantedBugTest {
  @ParameterizedTest
  @MethodSource
  void bugInTheSourceCanBeInjected(PlantedBug bug, @TempDir Path classes) throws IOException {
    SourceEdit.compile(bug.edits(), classes);
    assertThat(classes).isDirectoryRecursivelyContaining("glob:**.class");
  }

  static Stream<PlantedBug> bugInTheSourceCanBeInjected() {
    return Stream.of(PlantedBug.values()).filter(bug -> !bug.edits().isEmpty());
  }
}
