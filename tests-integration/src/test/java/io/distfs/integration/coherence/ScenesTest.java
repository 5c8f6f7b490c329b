package io.distfs.integration.coherence;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.SourceEdit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The product as it is shows nothing old in any {@link Scene}, and loses or refuses nothing. */
final class ScenesTest {
  /**
   * Scenarios mostly wait for timeouts, so they overlap. Each needs its own in-process server,
   * because it may restart the leader or stall its log.
   */
  private static final int CONCURRENT = 4;

  @TempDir private Path folder;

  @TestFactory
  Stream<DynamicTest> nothingOldIsSeen() {
    Map<Scene, Future<Verdict>> verdicts = new EnumMap<>(Scene.class);
    try (ExecutorService pool = Executors.newFixedThreadPool(CONCURRENT)) {
      for (Scene scene : Scene.values()) {
        verdicts.put(scene, pool.submit(() -> scene.play(folder.resolve(scene.name()))));
      }
    }
    return verdicts.entrySet().stream()
        .map(
            played ->
                DynamicTest.dynamicTest(
                    played.getKey().name(),
                    () -> assertThat(played.getValue().get().old()).isEmpty()));
  }

  @ParameterizedTest
  @EnumSource
  void bugCanBePlanted(LeaseBug bug) throws IOException {
    SourceEdit.compile(bug.edits(), folder);
    assertThat(folder).isDirectoryRecursivelyContaining("glob:**.class");
  }
}
