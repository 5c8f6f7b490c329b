package io.distfs.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.shared.message.FeatureLevel;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Who may name the levels of released versions. Reads sources, because constants are inlined. */
class OldLevelsTest {
  private static final List<String> MODULES =
      List.of("shared", "server", "client", "backup", "fuse-mount", "cli", "csi");

  @Test
  void onlyTheStateMachineAndTheCatchUpKnowAnOldLevel() throws IOException, IllegalAccessException {
    Pattern oldLevel = Pattern.compile("Level\\.(" + String.join("|", oldLevels()) + ")\\b");
    List<String> knowing = new ArrayList<>();
    for (String module : MODULES) {
      try (Stream<Path> files = Files.walk(Checkout.file(module + "/src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          if (oldLevel.matcher(Files.readString(file)).find()) {
            knowing.add(file.getFileName().toString());
          }
        }
      }
    }

    assertThat(knowing)
        .containsExactlyInAnyOrder(
            "CatchUp.java",
            "MetadataClient.java", // refuses a cluster that has not caught up
            "MutationKind.java", // read by the state machine
            "MemberChange.java"); // likewise
  }

  private static List<String> oldLevels() throws IllegalAccessException {
    List<String> names = new ArrayList<>();
    for (Field level : FeatureLevel.class.getFields()) {
      if (level.getInt(null) <= FeatureLevel.LOWEST_SERVED) {
        names.add(level.getName());
      }
    }
    return names;
  }
}
